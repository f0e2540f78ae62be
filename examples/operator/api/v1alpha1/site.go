// Package v1alpha1 is the older version of Site, which has host and port in one field.
package v1alpha1

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/conversion"

	v1 "example.com/operator/api/v1"
)

// GroupVersion is the apiVersion of this package's kind.
var GroupVersion = schema.GroupVersion{Group: v1.GroupVersion.Group, Version: "v1alpha1"}

// Site is a v1.Site for old clients.
type Site struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitzero"`
	Spec              SiteSpec      `json:"spec"`
	Status            v1.SiteStatus `json:"status,omitzero"`
}

// SiteSpec is what the owner of a Site wants.
type SiteSpec struct {
	Image    string `json:"image"`
	Replicas int32  `json:"replicas"` // 0 or more
	Address  string `json:"address"`  // HOST:PORT
}

// ConvertTo fills a v1.Site. It fails for a port that is no number below 65536.
func (s *Site) ConvertTo(hub conversion.Hub) error {
	to := hub.(*v1.Site)
	to.ObjectMeta, to.Status = s.ObjectMeta, s.Status
	host, digits, hasPort := strings.Cut(s.Spec.Address, ":") // server-side apply converts parts of objects, too
	port, err := strconv.ParseUint(digits, 10, 16)
	if hasPort && err != nil {
		return fmt.Errorf("read the port of %q: %w", s.Spec.Address, err)
	}
	to.Spec = v1.SiteSpec{Image: s.Spec.Image, Replicas: s.Spec.Replicas, Host: host, Port: int32(port)}
	return nil
}

// ConvertFrom reads a v1.Site.
func (s *Site) ConvertFrom(hub conversion.Hub) error {
	from := hub.(*v1.Site)
	s.ObjectMeta, s.Status = from.ObjectMeta, from.Status
	address := fmt.Sprintf("%s:%d", from.Spec.Host, from.Spec.Port)
	s.Spec = SiteSpec{Image: from.Spec.Image, Replicas: from.Spec.Replicas, Address: address}
	return nil
}

// DeepCopyObject makes Site a runtime.Object.
func (s *Site) DeepCopyObject() runtime.Object {
	out := *s
	s.ObjectMeta.DeepCopyInto(&out.ObjectMeta)
	out.Status.Conditions = slices.Clone(s.Status.Conditions)
	return &out
}

// AddToScheme makes this version known.
func AddToScheme(scheme *runtime.Scheme) {
	scheme.AddKnownTypes(GroupVersion, &Site{})
	metav1.AddToGroupVersion(scheme, GroupVersion)
}
