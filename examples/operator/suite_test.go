package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/controller-runtime/pkg/webhook"
)

const patience = time.Minute

var (
	environment = &envtest.Environment{
		CRDInstallOptions:        envtest.CRDInstallOptions{Paths: []string{"config/definition.yaml"}, MaxTime: patience},
		WebhookInstallOptions:    envtest.WebhookInstallOptions{Paths: []string{"config/webhook.yaml"}, MaxTime: patience},
		ControlPlaneStartTimeout: patience,
		ControlPlaneStopTimeout:  patience,
		UseExistingCluster:       new(false),
	}
	admin client.Client // without a cache
)

func TestMain(m *testing.M) {
	if err := withOperator(m); err != nil {
		log.Fatal(err)
	}
}

// withOperator runs the tests beside an API server and the operator.
func withOperator(tests *testing.M) (err error) {
	began := time.Now()
	cluster, err := environment.Start()
	defer func() { err = errors.Join(err, environment.Stop()) }()
	if err != nil {
		return err
	}
	fmt.Printf("envtest started in %.2f s\n", time.Since(began).Seconds())
	if admin, err = client.New(cluster, client.Options{}); err != nil {
		return err
	}
	local := environment.WebhookInstallOptions
	serving := webhook.Options{Host: local.LocalServingHost, Port: local.LocalServingPort, CertDir: local.LocalServingCertDir}
	operator, err := newOperator(cluster, "kube-system", serving)
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error)
	go func() { ended <- operator.Start(ctx) }()
	if err = poll(func() bool { return operator.GetWebhookServer().StartedChecker()(nil) == nil }); err == nil {
		tests.Run()
	}
	stop()
	return errors.Join(err, <-ended)
}

func poll(fact func() bool) error {
	return wait.PollUntilContextTimeout(context.Background(), 20*time.Millisecond, patience, true,
		func(context.Context) (bool, error) { return fact(), nil })
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func reread(t *testing.T, object client.Object) error {
	return admin.Get(t.Context(), client.ObjectKeyFromObject(object), object)
}

// eventually reads the object again and again, until the fact holds.
func eventually(t *testing.T, object client.Object, fact func() bool) {
	t.Helper()
	if poll(func() bool { return reread(t, object) == nil && fact() }) != nil {
		t.Fatalf("not within %s; last seen: %+v", patience, object)
	}
}
