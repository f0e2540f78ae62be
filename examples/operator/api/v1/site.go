// Package v1 is the version of Site that is stored, and that the operator works with.
package v1

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// GroupVersion is the apiVersion of this package's kinds.
var GroupVersion = schema.GroupVersion{Group: "web.example.com", Version: "v1"}

// Site is a web server that is known under a host name.
type Site struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitzero"`
	Spec              SiteSpec   `json:"spec"`
	Status            SiteStatus `json:"status,omitzero"`
}

// SiteSpec is what the owner of a Site wants.
type SiteSpec struct {
	Image    string `json:"image"`
	Replicas int32  `json:"replicas"` // 0 or more
	Host     string `json:"host"`     // of no other Site; it never changes
	Port     int32  `json:"port"`     // where the image listens: 1 to 65535
}

// SiteStatus is what the operator saw last.
type SiteStatus struct {
	ReadyReplicas int32              `json:"readyReplicas"`
	Conditions    []metav1.Condition `json:"conditions,omitempty"` // Ready
}

// SiteList is the answer to a list.
type SiteList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`
	Items           []Site `json:"items"`
}

// Hub marks the version that all others are converted to and from.
func (*Site) Hub() {}

// DeepCopy shares no memory with s.
func (s *Site) DeepCopy() *Site {
	out := *s
	s.ObjectMeta.DeepCopyInto(&out.ObjectMeta)
	out.Status.Conditions = slices.Clone(s.Status.Conditions)
	return &out
}

// DeepCopyObject makes Site a runtime.Object.
func (s *Site) DeepCopyObject() runtime.Object { return s.DeepCopy() }

// DeepCopyObject makes SiteList a runtime.Object.
func (l *SiteList) DeepCopyObject() runtime.Object {
	out := SiteList{TypeMeta: l.TypeMeta, ListMeta: *l.ListMeta.DeepCopy()}
	for _, site := range l.Items {
		out.Items = append(out.Items, *site.DeepCopy())
	}
	return &out
}

// AddToScheme makes this version known.
func AddToScheme(scheme *runtime.Scheme) {
	scheme.AddKnownTypes(GroupVersion, &Site{}, &SiteList{})
	metav1.AddToGroupVersion(scheme, GroupVersion)
}
