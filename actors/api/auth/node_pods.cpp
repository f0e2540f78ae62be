#include "actors/api/auth/node_pods.hpp"

#include "actors/api/auth/node_rules.hpp"
#include "config/api/indexes.hpp"
#include "config/api/peek.hpp"
#include "store/base/filing.hpp"

#include <algorithm>
#include <array>

namespace troupe::authz {
namespace {

constexpr std::string_view all_pods = "/registry/core/pods/";

/// NAMESPACE/NAME of the claim that a volume is bound to, if it is.
std::vector<std::string> claim_of_volume(std::string_view volume) {
  auto name = api::peek_text(volume, {"spec", "claimRef", "name"});
  if (name.empty())
    return {};
  return {api::peek_text(volume, {"spec", "claimRef", "namespace"}) + "/" + name};
}

/// NAMESPACE/NAME of each; that of a generic ephemeral volume is named after the pod.
std::vector<std::string> claims_of_pod(const store::record& pod) {
  std::vector<std::string> out;
  const std::string own{pod.key.substr(all_pods.size())};
  auto list = api::peek_raw(pod.value, {"spec", "volumes"}).value_or("");
  for (auto at = list.find('{'); at != std::string_view::npos; at = list.find('{', at)) {
    auto volume = list.substr(at, api::skip_value(list, at) - at);
    at += volume.size();
    if (auto name = api::peek_text(volume, {"persistentVolumeClaim", "claimName"}); !name.empty())
      out.push_back(own.substr(0, own.find('/') + 1) + name);
    if (api::peek_raw(volume, {"ephemeral"}).value_or("").starts_with('{'))
      out.push_back(own + "-" + api::peek_text(volume, {"name"}));
  }
  return out;
}

bool names_node_secret(std::string_view volume, std::string_view ns, std::string_view name) {
  constexpr std::array<std::string_view, 3> refs{"nodeStageSecretRef", "nodePublishSecretRef",
                                                 "nodeExpandSecretRef"};
  return std::ranges::any_of(refs, [&](std::string_view ref) {
    return api::peek_text(volume, {"spec", "csi", ref, "name"}) == name
           && api::peek_text(volume, {"spec", "csi", ref, "namespace"}) == ns;
  });
}

} // namespace

bool any_pod_on(const store::view& view, std::string_view node, std::string_view ns,
                const std::function<bool(const store::record&)>& test) {
  const store::filing by{std::string{all_pods}, std::string{api::node_name_key},
                         api::values_under(api::node_name_key, "", "pods")};
  const std::array terms{std::string{node}};
  auto prefix = ns.empty() ? by.prefix : by.prefix + std::string{ns} + "/";
  bool found = false;
  store::scan_filed(
    view, by, terms, {.prefix = prefix, .from = {}, .limit = 0}, [&](const store::record_ptr& pod) {
      found =
        is_bound(pod, node)
        && !api::peek_raw(pod->value, {"metadata", "annotations", "kubernetes.io/config.mirror"})
        && test(*pod);
      return !found;
    });
  return found;
}

bool volumes_need_secret(const store::view& view, std::string_view node, std::string_view ns,
                         std::string_view name) {
  std::vector<std::string> claimed;
  any_pod_on(view, node, {}, [&](const store::record& pod) {
    std::ranges::move(claims_of_pod(pod), std::back_inserter(claimed));
    return false;
  });
  bool found = false;
  if (!claimed.empty())
    store::scan_filed(view, {"/registry/core/persistentvolumes/", "by claim", claim_of_volume},
                      claimed, [&](const store::record_ptr& volume) {
                        auto claim = claim_of_volume(volume->value);
                        found = !claim.empty() && std::ranges::count(claimed, claim.front()) > 0
                                && names_node_secret(volume->value, ns, name);
                        return !found;
                      });
  return found;
}

} // namespace troupe::authz
