// cert-manager's controller, webhook and CA injector as one program (tests/e2e/cert-manager). All work is done by its
// own packages; its commands are modules that cannot be fetched, and this stands in for them. There is no leader
// election, and the only issuers are CA and SelfSigned.
//
//	PART=controller|webhook|cainjector cert-manager [FLAG]...    in a pod; only the webhook reads its flags
package main

import (
	"context"
	"errors"
	"log"
	"os"

	"github.com/cert-manager/cert-manager/internal/webhook"
	certificates "github.com/cert-manager/cert-manager/pkg/apis/certmanager/v1"
	"github.com/cert-manager/cert-manager/pkg/controller/cainjector"
	"github.com/cert-manager/cert-manager/pkg/util"
	"github.com/cert-manager/cert-manager/pkg/webhook/options"
	"github.com/spf13/pflag"
	definitions "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/klog/v2"
	services "k8s.io/kube-aggregator/pkg/apis/apiregistration/v1"
	ctrl "sigs.k8s.io/controller-runtime"
)

func runWebhook(ctx context.Context) error {
	settings, err := options.NewWebhookConfiguration()
	if err != nil {
		return err
	}
	options.AddConfigFlags(pflag.CommandLine, settings)
	pflag.Parse()
	server, err := webhook.NewCertManagerWebhookServer(ctrl.Log, *settings)
	if err != nil {
		return err
	}
	return server.Run(ctx)
}

func runInjector(ctx context.Context) error {
	kinds := scheme.Scheme
	err := errors.Join(certificates.AddToScheme(kinds), definitions.AddToScheme(kinds), services.AddToScheme(kinds))
	if err != nil {
		return err
	}
	manager, err := ctrl.NewManager(util.RestConfigWithUserAgent(ctrl.GetConfigOrDie(), "cainjector"), ctrl.Options{})
	if err != nil {
		return err
	}
	err = cainjector.RegisterAllInjectors(ctx, manager, cainjector.SetupOptions{
		EnableCertificatesDataSource: true,
		EnabledReconcilersFor: map[string]bool{
			cainjector.MutatingWebhookConfigurationName:   true,
			cainjector.ValidatingWebhookConfigurationName: true,
			cainjector.APIServiceName:                     true,
			cainjector.CustomResourceDefinitionName:       true,
		},
	})
	if err != nil {
		return err
	}
	return manager.Start(ctx)
}

func main() {
	ctrl.SetLogger(klog.Background())
	parts := map[string]func(context.Context) error{
		"controller": runControllers, "webhook": runWebhook, "cainjector": runInjector,
	}
	run, known := parts[os.Getenv("PART")]
	if !known {
		log.Fatal("set PART to controller, webhook or cainjector")
	}
	if err := run(ctrl.SetupSignalHandler()); err != nil {
		log.Fatal(err)
	}
}
