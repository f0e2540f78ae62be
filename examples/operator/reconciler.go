package main

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	applyapps "k8s.io/client-go/applyconfigurations/apps/v1"
	applycore "k8s.io/client-go/applyconfigurations/core/v1"
	applymeta "k8s.io/client-go/applyconfigurations/meta/v1"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	v1 "example.com/operator/api/v1"
)

const (
	directory = "directory" // a ConfigMap: for each host, the address of its Service
	// The garbage collector deletes Deployment and Service, but cannot take a line out of the directory.
	finalizer = "web.example.com/directory"
)

type reconciler struct {
	client.Client
	events events.EventRecorder
	home   string // the directory's namespace
}

func addReconciler(manager ctrl.Manager, home string) error {
	return ctrl.NewControllerManagedBy(manager).
		For(&v1.Site{}).Owns(&appsv1.Deployment{}).Owns(&corev1.Service{}).
		Complete(&reconciler{
			Client: client.WithFieldOwner(manager.GetClient(), "site-operator"),
			events: manager.GetEventRecorder("site-operator"),
			home:   home,
		})
}

// Reconcile is called when a Site or what it owns has changed, and again after an error.
func (r *reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	site := &v1.Site{}
	if err := r.Get(ctx, request.NamespacedName, site); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if site.DeletionTimestamp != nil {
		return ctrl.Result{}, r.retire(ctx, site)
	}
	if controllerutil.AddFinalizer(site, finalizer) {
		return ctrl.Result{}, r.Update(ctx, site) // which is a change
	}
	return ctrl.Result{}, r.serve(ctx, site)
}

func (r *reconciler) serve(ctx context.Context, site *v1.Site) error {
	deployment, service := partsOf(site)
	if err := r.Apply(ctx, deployment, client.ForceOwnership); err != nil {
		return err
	}
	if err := r.Apply(ctx, service, client.ForceOwnership); err != nil {
		return err
	}
	address := fmt.Sprintf("%s.%s.svc:%d", site.Name, site.Namespace, site.Spec.Port)
	if err := r.publish(ctx, site, map[string]string{site.Spec.Host: address}); err != nil {
		return err
	}
	var ready int32
	if status := deployment.Status; status != nil && status.ReadyReplicas != nil { // Apply has read it back
		ready = *status.ReadyReplicas
	}
	return r.report(ctx, site, ready)
}

func (r *reconciler) retire(ctx context.Context, site *v1.Site) error {
	if !controllerutil.RemoveFinalizer(site, finalizer) {
		return nil
	}
	if err := r.publish(ctx, site, nil); err != nil {
		return err
	}
	return client.IgnoreNotFound(r.Update(ctx, site))
}

// publish sets a Site's lines in the directory. Each Site is a field owner, so it cannot take another's line.
func (r *reconciler) publish(ctx context.Context, site *v1.Site, lines map[string]string) error {
	return r.Apply(ctx, applycore.ConfigMap(directory, r.home).WithData(lines), client.FieldOwner(site.UID))
}

func (r *reconciler) report(ctx context.Context, site *v1.Site, ready int32) error {
	condition := metav1.Condition{
		Type:               "Ready",
		Status:             metav1.ConditionFalse,
		Reason:             "Starting",
		Message:            fmt.Sprintf("%d of %d pods are ready", ready, site.Spec.Replicas),
		ObservedGeneration: site.Generation,
	}
	if ready >= site.Spec.Replicas {
		condition.Status, condition.Reason = metav1.ConditionTrue, "Serving"
	}
	site.Status.ReadyReplicas = ready
	if !meta.SetStatusCondition(&site.Status.Conditions, condition) {
		return nil
	}
	r.events.Eventf(site, nil, corev1.EventTypeNormal, condition.Reason, "Reconcile", "%s", condition.Message)
	return r.Status().Update(ctx, site)
}

func partsOf(site *v1.Site) (*applyapps.DeploymentApplyConfiguration, *applycore.ServiceApplyConfiguration) {
	labels := map[string]string{"web.example.com/site": site.Name}
	owner := applymeta.OwnerReference().WithAPIVersion(v1.GroupVersion.String()).WithKind("Site").
		WithName(site.Name).WithUID(site.UID).WithController(true)
	pod := applycore.PodTemplateSpec().WithLabels(labels).
		WithSpec(applycore.PodSpec().WithContainers(applycore.Container().WithName("web").WithImage(site.Spec.Image)))
	deployment := applyapps.Deployment(site.Name, site.Namespace).WithOwnerReferences(owner).
		WithSpec(applyapps.DeploymentSpec().WithReplicas(site.Spec.Replicas).
			WithSelector(applymeta.LabelSelector().WithMatchLabels(labels)).WithTemplate(pod))
	service := applycore.Service(site.Name, site.Namespace).WithOwnerReferences(owner).
		WithSpec(applycore.ServiceSpec().WithSelector(labels).WithPorts(applycore.ServicePort().WithPort(site.Spec.Port)))
	return deployment, service
}
