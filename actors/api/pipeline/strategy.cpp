#include "actors/api/pipeline/strategy.hpp"

#include <algorithm>
#include <array>

namespace troupe::pipeline {
namespace {

using text = std::string_view;

struct kind_name {
  text group, plural;
};

constexpr text registration = "admissionregistration.k8s.io";
constexpr text rbac_group = "rbac.authorization.k8s.io";

constexpr std::array<kind_name, 11> upserted{{{"", "endpoints"},
                                              {"", "events"},
                                              {"", "limitranges"},
                                              {"", "services"},
                                              {"coordination.k8s.io", "leases"},
                                              {"events.k8s.io", "events"},
                                              {"node.k8s.io", "runtimeclasses"},
                                              {rbac_group, "clusterrolebindings"},
                                              {rbac_group, "clusterroles"},
                                              {rbac_group, "rolebindings"},
                                              {rbac_group, "roles"}}};

constexpr std::array<kind_name, 15> versioned{
  {{registration, "mutatingadmissionpolicies"},
   {registration, "mutatingadmissionpolicybindings"},
   {registration, "mutatingwebhookconfigurations"},
   {registration, "validatingadmissionpolicies"},
   {registration, "validatingadmissionpolicybindings"},
   {registration, "validatingwebhookconfigurations"},
   {"apiextensions.k8s.io", "customresourcedefinitions"},
   {"apiregistration.k8s.io", "apiservices"},
   {"coordination.k8s.io", "leases"},
   {"node.k8s.io", "runtimeclasses"},
   {"policy", "poddisruptionbudgets"},
   {"storage.k8s.io", "csidrivers"},
   {"storage.k8s.io", "csinodes"},
   {"storage.k8s.io", "volumeattachments"},
   {"storage.k8s.io", "volumeattributesclasses"}}};

struct missing {
  text group, plural, why;
};
constexpr auto without_effect = std::to_array<missing>({
  {"networking.k8s.io", "ingresses", "no controller serves it, unless you run one"},
  {"networking.k8s.io", "networkpolicies", "all traffic is let through"},
  {"networking.k8s.io", "servicecidrs", "addresses are those of serviceClusterIPRange"},
  {"resource.k8s.io", "resourceclaims", "no devices are allocated"},
});

template <class Table> auto find(const Table& in, const schema::resource& of) {
  return std::find_if(in.begin(), in.end(), [&](const auto& row) {
    return row.group == of.group && row.plural == of.plural;
  });
}

} // namespace

bool made_by_update(const schema::resource& of) { return find(upserted, of) != upserted.end(); }

bool needs_version(const schema::resource& of) {
  return of.custom || find(versioned, of) != versioned.end();
}

std::string no_effect_yet(const schema::resource& of) {
  auto found = of.custom ? without_effect.end() : find(without_effect, of);
  if (found == without_effect.end())
    return {};
  return std::string{of.kind} + " has no effect yet: " + std::string{found->why};
}

} // namespace troupe::pipeline
