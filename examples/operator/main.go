// An operator on controller-runtime. For each Site it runs a Deployment behind a Service, and lists the Site's host in
// a directory that a front proxy could read. Nothing in it is particular to Troupe.
package main

import (
	"errors"
	"flag"
	"log"

	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/webhook"

	v1 "example.com/operator/api/v1"
	"example.com/operator/api/v1alpha1"
)

func init() {
	v1.AddToScheme(scheme.Scheme)
	v1alpha1.AddToScheme(scheme.Scheme)
	ctrl.SetLogger(klog.Background())
}

// newOperator is ready to be started. The namespace home holds its Lease and the directory.
func newOperator(cluster *rest.Config, home string, serving webhook.Options) (ctrl.Manager, error) {
	manager, err := ctrl.NewManager(cluster, ctrl.Options{
		LeaderElection:                true,
		LeaderElectionID:              "site-operator",
		LeaderElectionNamespace:       home,
		LeaderElectionReleaseOnCancel: true,
		Metrics:                       metrics.Options{BindAddress: "0"},
		WebhookServer:                 webhook.NewServer(serving),
	})
	if err != nil {
		return nil, err
	}
	return manager, errors.Join(addReconciler(manager, home), addWebhooks(manager))
}

func main() {
	home := flag.String("namespace", "sites", "where the Lease and the directory are")
	certificates := flag.String("cert-dir", "/tls", "holds tls.crt and tls.key for the webhooks at port 9443")
	flag.Parse()
	operator, err := newOperator(ctrl.GetConfigOrDie(), *home, webhook.Options{CertDir: *certificates})
	if err != nil {
		log.Fatal("set up the operator: ", err)
	}
	if err := operator.Start(ctrl.SetupSignalHandler()); err != nil {
		log.Fatal("run the operator: ", err)
	}
}
