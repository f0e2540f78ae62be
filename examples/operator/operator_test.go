package main

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	v1 "example.com/operator/api/v1"
	"example.com/operator/api/v1alpha1"
)

func named(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: "default", Name: name} }

func merge(patch string) client.Patch { return client.RawPatch(types.MergePatchType, []byte(patch)) }

func newSite(name, host string) *v1.Site {
	return &v1.Site{ObjectMeta: named(name), Spec: v1.SiteSpec{Image: "hello:1", Replicas: 2, Host: host, Port: 8080}}
}

func oldSite(name, address string) *v1alpha1.Site {
	return &v1alpha1.Site{ObjectMeta: named(name), Spec: v1alpha1.SiteSpec{Image: "hello:1", Address: address}}
}

// starting makes a Site and waits for its first status.
func starting(t *testing.T, name string) *v1.Site {
	t.Helper()
	site := newSite(name, name+".example.com")
	must(t, admin.Create(t.Context(), site))
	eventually(t, site, func() bool { return meta.IsStatusConditionFalse(site.Status.Conditions, "Ready") })
	return site
}

func TestStatusFollowsTheDeployment(t *testing.T) {
	site := starting(t, "status")
	deployment := &appsv1.Deployment{ObjectMeta: named("status")}
	asItsController := merge(`{"metadata": {"annotations": {"revision": "1"}}, "status": {"replicas": 2, "readyReplicas": 2}}`)
	must(t, admin.Status().Patch(t.Context(), deployment, asItsController))
	if deployment.Annotations["revision"] != "1" || deployment.Generation != 1 {
		t.Errorf("after a patch of its status: %+v", deployment.ObjectMeta)
	}
	eventually(t, site, func() bool { return meta.IsStatusConditionTrue(site.Status.Conditions, "Ready") })
	if site.Status.ReadyReplicas != 2 || site.Generation != 1 || !metav1.IsControlledBy(deployment, site) {
		t.Errorf("%+v has %+v", site, deployment)
	}
	must(t, poll(func() bool {
		var told eventsv1.EventList
		must(t, admin.List(t.Context(), &told, client.MatchingFields{"regarding.name": "status", "reason": "Serving"}))
		return len(told.Items) > 0
	}))
}

func TestPartsAreRestored(t *testing.T) {
	starting(t, "parts")
	deployment, service := &appsv1.Deployment{ObjectMeta: named("parts")}, &corev1.Service{ObjectMeta: named("parts")}
	must(t, admin.Patch(t.Context(), deployment, merge(`{"spec": {"replicas": 9}}`)))
	eventually(t, deployment, func() bool { return *deployment.Spec.Replicas == 2 })
	must(t, admin.Delete(t.Context(), service))
	eventually(t, service, func() bool { return service.Spec.Ports[0].Port == 8080 })
}

func TestFinalizerClearsTheDirectory(t *testing.T) {
	stays, goes := starting(t, "stays"), starting(t, "goes")
	must(t, admin.Delete(t.Context(), goes))
	must(t, poll(func() bool { return apierrors.IsNotFound(reread(t, goes)) }))
	lines := &corev1.ConfigMap{}
	must(t, admin.Get(t.Context(), client.ObjectKey{Namespace: "kube-system", Name: directory}, lines))
	if lines.Data[goes.Spec.Host] != "" || lines.Data[stays.Spec.Host] != "stays.default.svc:8080" {
		t.Errorf("the directory is %v", lines.Data)
	}
}

func TestVersionsAreConverted(t *testing.T) {
	old, site := oldSite("old", "old.example.com:81"), &v1.Site{ObjectMeta: named("old")}
	must(t, admin.Create(t.Context(), old))
	eventually(t, site, func() bool { return site.Spec.Host == "old.example.com" && site.Spec.Port == 81 })
	must(t, admin.Patch(t.Context(), site, merge(`{"spec": {"port": 82}}`)))
	eventually(t, old, func() bool { return old.Spec.Address == "old.example.com:82" && len(old.Status.Conditions) == 1 })
}

func TestBadSitesAreRefused(t *testing.T) {
	first := starting(t, "first")
	for _, row := range []struct {
		err   error
		words string
	}{
		{admin.Create(t.Context(), newSite("second", first.Spec.Host)), "is taken by default/first"},
		{admin.Create(t.Context(), oldSite("second", first.Spec.Host+":80")), "is taken by default/first"},
		{admin.Patch(t.Context(), first, merge(`{"spec": {"host": "other"}}`)), "cannot be changed"},
		{admin.Patch(t.Context(), first, merge(`{"spec": {"port": 0}}`)), "greater than or equal to 1"},
	} {
		if !apierrors.IsInvalid(row.err) || !strings.Contains(row.err.Error(), row.words) ||
			!apierrors.HasStatusCause(row.err, metav1.CauseTypeFieldValueInvalid) {
			t.Errorf("wanted Invalid with %q, got %#v", row.words, row.err)
		}
	}
}

func TestStrangersMakeNoSites(t *testing.T) {
	user, err := environment.AddUser(envtest.User{Name: "ann"}, nil)
	must(t, err)
	ann, err := client.New(user.Config(), client.Options{})
	must(t, err)
	if err := ann.Create(t.Context(), newSite("ann", "ann.example.com")); !apierrors.IsForbidden(err) {
		t.Errorf("wanted Forbidden, got %v", err)
	}
}
