package main

import (
	"context"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation/field"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	v1 "example.com/operator/api/v1"
)

// addWebhooks serves the validator, and /convert for the versions that the scheme knows.
func addWebhooks(manager ctrl.Manager) error {
	return ctrl.NewWebhookManagedBy(manager, &v1.Site{}).WithValidator(validator{manager.GetAPIReader()}).Complete()
}

type validator struct{ client.Reader }

// ValidateCreate refuses a host that another Site has. Two at the same moment both pass; one gets into the directory.
func (v validator) ValidateCreate(ctx context.Context, site *v1.Site) (admission.Warnings, error) {
	var others v1.SiteList
	if err := v.List(ctx, &others, client.MatchingFields{"spec.host": site.Spec.Host}); err != nil {
		return nil, apierrors.NewInternalError(err)
	}
	for _, other := range others.Items {
		if key := client.ObjectKeyFromObject(&other); key != client.ObjectKeyFromObject(site) {
			return nil, badHost(site, "is taken by "+key.String())
		}
	}
	if !strings.Contains(site.Spec.Image, ":") {
		return admission.Warnings{"spec.image has no tag: pods may run different versions"}, nil
	}
	return nil, nil
}

// ValidateUpdate refuses another host.
func (validator) ValidateUpdate(_ context.Context, old, site *v1.Site) (admission.Warnings, error) {
	if site.Spec.Host != old.Spec.Host {
		return nil, badHost(site, "cannot be changed")
	}
	return nil, nil
}

// ValidateDelete refuses nothing.
func (validator) ValidateDelete(context.Context, *v1.Site) (admission.Warnings, error) {
	return nil, nil
}

func badHost(site *v1.Site, why string) error {
	cause := field.Invalid(field.NewPath("spec", "host"), site.Spec.Host, why)
	return apierrors.NewInvalid(v1.GroupVersion.WithKind("Site").GroupKind(), site.Name, field.ErrorList{cause})
}
