#include "actors/api/rules/warnings.hpp"

#include "actors/api/rules/names.hpp"
#include "config/api/quantity.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <charconv>
#include <set>

namespace troupe::rules {
namespace {

const field_path annotations_path{"metadata.annotations"};

bool annotated(const json& tree, const char* key) {
  return member(member(tree, "metadata"), "annotations").contains(key);
}

/// Names of kinds whose pods are called after them.
void note_name(const json& tree, const char* used_in, notes& out) {
  if (auto why = dns_label(text_of(member(tree, "metadata"), "name")); !why.empty())
    out.add("metadata.name: this is used in " + std::string{used_in}
            + ", which can result in surprising behavior; a DNS label is recommended: [" + why
            + "]");
}

void note_storage_class(const json& tree, notes& out) {
  constexpr auto old = "volume.beta.kubernetes.io/storage-class";
  if (annotated(tree, old))
    out.at(annotations_path.key(old),
           R"(deprecated since v1.8; use "storageClassName" attribute instead)");
}

// -- kinds

void of_pod(const json& tree, notes& out) {
  note_name(tree, "the Pod's hostname", out);
  note_pod(tree, field_path{}, out);
}

void of_template(const json& tree, notes& out) {
  note_pod(member(member(tree, "spec"), "template"), spec_path / "template", out);
}

void of_named_template(const json& tree, notes& out) {
  note_name(tree, "Pod names and hostnames", out);
  of_template(tree, out);
}

void of_pod_template(const json& tree, notes& out) {
  note_pod(member(tree, "template"), field_path{"template"}, out);
}

void of_stateful_set(const json& tree, notes& out) {
  of_template(tree, out);
  const auto& spec = member(tree, "spec");
  const auto& claims = member(spec, "volumeClaimTemplates");
  for (std::size_t i = 0; i < claims.size(); ++i)
    note_claim_spec(member(claims[i], "spec"), (spec_path / "volumeClaimTemplates")[i], out);
  if (number_of(spec, "revisionHistoryLimit").value_or(0) < 0)
    out.at(spec_path / "revisionHistoryLimit",
           "a negative value retains all historical revisions; a value >= 0 is recommended");
}

void note_job_spec(const json& spec, const field_path& at, notes& out) {
  constexpr std::int64_t many = 100'000;
  constexpr std::int64_t many_at_once = 10'000;
  if (text_of(spec, "completionMode") == "Indexed"
      && number_of(spec, "completions").value_or(0) > many
      && number_of(spec, "parallelism").value_or(0) > many_at_once)
    out.at(at, "In Indexed Jobs with a number of completions higher than 10^5 and a parallelism "
               "higher than 10^4, Kubernetes might not be able to track completedIndexes when a "
               "big number of indexes fail");
  note_pod(member(spec, "template"), at / "template", out);
}

void of_job(const json& tree, notes& out) {
  note_name(tree, "Pod names and hostnames", out);
  note_job_spec(member(tree, "spec"), spec_path, out);
}

void of_cron_job(const json& tree, notes& out) {
  note_name(tree, "Pod names and hostnames", out);
  const auto& spec = member(tree, "spec");
  note_job_spec(member(member(spec, "jobTemplate"), "spec"), spec_path / "jobTemplate" / "spec",
                out);
  if (text_of(spec, "schedule").find("TZ") != std::string::npos)
    out.at(spec_path / "schedule",
           "CRON_TZ or TZ used in spec.schedule is not officially supported, see "
           "https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details");
}

void of_service(const json& tree, notes& out) {
  if (annotated(tree, "service.kubernetes.io/topology-aware-hints"))
    out.add("annotation service.kubernetes.io/topology-aware-hints is deprecated, please use "
            "service.kubernetes.io/topology-mode instead");
  const auto& spec = member(tree, "spec");
  auto type = text_of(spec, "type");
  auto headless = type == "ClusterIP" && text_of(spec, "clusterIP") == "None";
  const auto& external = member(spec, "externalIPs");
  const auto& addresses = member(spec, "clusterIPs");
  for (std::size_t i = 0; i < addresses.size() && !headless; ++i)
    note_address(addresses[i], (spec_path / "clusterIPs")[i], out);
  if (headless && !text_of(spec, "loadBalancerIP").empty())
    out.add("spec.loadBalancerIP is ignored for headless services");
  if (headless && !external.empty())
    out.add("spec.externalIPs is ignored for headless services");
  if (headless && text_of(spec, "sessionAffinity") == "ClientIP")
    out.add("spec.SessionAffinity is ignored for headless services");
  for (std::size_t i = 0; i < external.size(); ++i)
    note_address(external[i], (spec_path / "externalIPs")[i], out);
  note_address(member(spec, "loadBalancerIP"), spec_path / "loadBalancerIP", out);
  const auto& ranges = member(spec, "loadBalancerSourceRanges");
  for (std::size_t i = 0; i < ranges.size(); ++i)
    note_range(ranges[i], (spec_path / "loadBalancerSourceRanges")[i], out);
  if (type == "ExternalName" && !external.empty())
    out.add(R"(spec.externalIPs is ignored when spec.type is "ExternalName")");
  if (type != "ExternalName" && !text_of(spec, "externalName").empty())
    out.add(R"(spec.externalName is ignored when spec.type is not "ExternalName")");
  if (!external.empty() && !headless && type != "ExternalName")
    out.add("spec.externalIPs is deprecated and may no longer be implemented in some clusters");
  if (text_of(spec, "trafficDistribution") == "PreferClose")
    out.add(R"(spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone")");
}

void of_endpoints(const json& tree, notes& out) {
  const auto& subsets = member(tree, "subsets");
  for (std::size_t i = 0; i < subsets.size(); ++i)
    for (const char* list : {"addresses", "notReadyAddresses"})
      for (std::size_t a = 0; const auto& one : member(subsets[i], list))
        note_address(member(one, "ip"), (field_path{"subsets"}[i] / list)[a++] / "ip", out);
}

void of_endpoint_slice(const json& tree, notes& out) {
  if (text_of(tree, "addressType") == "FQDN")
    out.add("spec.addressType: FQDN endpoints are deprecated");
  const auto& endpoints = member(tree, "endpoints");
  for (std::size_t i = 0; i < endpoints.size(); ++i)
    for (std::size_t a = 0; const auto& one : member(endpoints[i], "addresses"))
      note_address(one, (field_path{"endpoints"}[i] / "addresses")[a++], out);
}

void of_ingress(const json& tree, notes& out) {
  if (annotated(tree, "kubernetes.io/ingress.class")
      && !member(tree, "spec").contains("ingressClassName"))
    out.add("annotation \"kubernetes.io/ingress.class\" is deprecated, please use "
            "'spec.ingressClassName' instead");
}

void of_network_policy(const json& tree, notes& out) {
  for (auto [rules, side] : {std::pair{"ingress", "from"}, std::pair{"egress", "to"}}) {
    const auto& list = member(member(tree, "spec"), rules);
    for (std::size_t i = 0; i < list.size(); ++i) {
      const auto& peers = member(list[i], side);
      for (std::size_t p = 0; p < peers.size(); ++p) {
        auto at = ((spec_path / rules)[i] / side)[p] / "ipBlock";
        const auto& block = member(peers[p], "ipBlock");
        note_range(member(block, "cidr"), at / "cidr", out);
        const auto& except = member(block, "except");
        for (std::size_t e = 0; e < except.size(); ++e)
          note_range(except[e], (at / "except")[e], out);
      }
    }
  }
}

void of_volume_claim(const json& tree, notes& out) {
  note_storage_class(tree, out);
  note_claim_spec(member(tree, "spec"), spec_path, out);
}

void of_persistent_volume(const json& tree, notes& out) {
  note_storage_class(tree, out);
  const auto& spec = member(tree, "spec");
  if (const auto* old = "volume.beta.kubernetes.io/mount-options"; annotated(tree, old))
    out.at(annotations_path.key(old),
           R"(deprecated since v1.31; use "mountOptions" attribute instead)");
  note_old_sources(spec, spec_path, out);
  if (text_of(spec, "persistentVolumeReclaimPolicy") == "Recycle")
    out.at(spec_path / "persistentVolumeReclaimPolicy",
           "The Recycle reclaim policy is deprecated. Instead, the recommended approach is to use "
           "dynamic provisioning.");
  const auto& terms = member(member(member(spec, "nodeAffinity"), "required"), "nodeSelectorTerms");
  for (std::size_t i = 0; i < terms.size(); ++i)
    note_expressions(
      member(terms[i], "matchExpressions"),
      (spec_path / "nodeAffinity" / "required" / "nodeSelectorTerms")[i] / "matchExpressions", out);
}

void of_storage_class(const json& tree, notes& out) {
  const auto& list = member(tree, "allowedTopologies");
  for (std::size_t i = 0; i < list.size(); ++i) {
    const auto& expressions = member(list[i], "matchLabelExpressions");
    for (std::size_t e = 0; e < expressions.size(); ++e)
      if (const char* said = old_node_label(text_of(expressions[e], "key")))
        out.at((field_path{"allowedTopologies"}[i] / "matchLabelExpressions")[e] / "key", said);
  }
}

void of_storage_capacity(const json& tree, notes& out) {
  const auto& topology = member(tree, "nodeTopology");
  const field_path at{"nodeTopology"};
  note_expressions(member(topology, "matchExpressions"), at / "matchExpressions", out);
  const auto& labels = member(topology, "matchLabels");
  if (labels.is_object())
    for (const auto& [key, value] : labels.items())
      if (const char* said = old_node_label(key))
        out.at(at / "matchLabels" / key, said);
}

void of_runtime_class(const json& tree, notes& out) {
  const auto& selector = member(member(tree, "scheduling"), "nodeSelector");
  if (selector.is_object())
    for (const auto& [key, value] : selector.items())
      if (const char* said = old_node_label(key))
        out.at(field_path{"scheduling.nodeSelector"}, said);
}

void of_node(const json& tree, notes& out) {
  const auto& spec = member(tree, "spec");
  if (!member(spec, "configSource").is_null())
    out.at(spec_path / "configSource", "the feature is no longer supported");
  if (!text_of(spec, "externalID").empty())
    out.at(spec_path / "externalID", "this field is deprecated, and is unused by Kubernetes");
  for (std::size_t i = 0; const auto& range : member(spec, "podCIDRs"))
    note_range(range, (spec_path / "podCIDRs")[i++], out);
}

void of_service_account(const json& tree, notes& out) {
  constexpr auto old = "kubernetes.io/enforce-mountable-secrets";
  if (annotated(tree, old))
    out.at(annotations_path.key(old), "deprecated in v1.32+; prefer separate namespaces to isolate "
                                      "access to mounted secrets");
}

void of_quota(const json& tree, notes& out) {
  const auto& hard = member(member(tree, "spec"), "hard");
  auto shown = [&](const std::string& key) { return key + " (" + text_of(hard, key) + ")"; };
  for (const std::string name : {"cpu", "memory", "storage", "ephemeral-storage"}) {
    auto asked = hard.contains("requests." + name) ? "requests." + name : name;
    auto request = api::quantity::parse(text_of(hard, asked));
    auto limit = api::quantity::parse(text_of(hard, "limits." + name));
    if (request && limit && *request > *limit)
      out.add("ResourceQuota " + shown(asked) + " should be less than " + shown("limits." + name));
  }
}

void of_storage_driver(const json& tree, notes& out) {
  const auto& spec = member(tree, "spec");
  if (spec.contains("tokenRequests") && !spec.contains("serviceAccountTokenInSecrets"))
    out.add("spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to "
            "true to prevent possible logging of tokens in volume attributes");
}

void of_resource_slice(const json& tree, notes& out) {
  auto driver = text_of(member(tree, "spec"), "driver");
  if (std::ranges::any_of(driver, [](char c) { return c >= 'A' && c <= 'Z'; }))
    out.add("spec.driver: driver names should be lowercase; " + in_quotes(driver)
            + " contains uppercase characters");
}

void of_admission(const json& tree, notes& out) {
  if (text_of(member(tree, "metadata"), "name").ends_with(".static.k8s.io"))
    out.add(R"(metadata.name: names ending with ".static.k8s.io" are reserved for static )"
            "manifest-based configurations and cannot be managed via the API");
}

/// When a change is looked through, too: never, when it counts as one of the spec, always, or
/// for what was not odd before.
enum class on_update : std::uint8_t { never, new_generation, always, if_new };

struct kind_notes {
  std::string_view group;
  std::string_view plural; // empty: all of the group
  void (*look)(const json& tree, notes& out);
  on_update change;
};

constexpr kind_notes of_custom_kinds{{}, {}, note_custom_object, on_update::if_new};
constexpr std::array<kind_notes, 27> warning_table{{
  {"", "endpoints", of_endpoints, on_update::always},
  {"", "nodes", of_node, on_update::always},
  {"", "persistentvolumeclaims", of_volume_claim, on_update::always},
  {"", "persistentvolumes", of_persistent_volume, on_update::always},
  {"", "pods", of_pod, on_update::never}, // programs write them, and often
  {"", "podtemplates", of_pod_template, on_update::new_generation},
  {"", "replicationcontrollers", of_named_template, on_update::new_generation},
  {"", "resourcequotas", of_quota, on_update::never},
  {"", "secrets", note_secret, on_update::always},
  {"", "serviceaccounts", of_service_account, on_update::if_new},
  {"", "services", of_service, on_update::always},
  {"admissionregistration.k8s.io", "", of_admission, on_update::always},
  {"apiextensions.k8s.io", "customresourcedefinitions", note_definition, on_update::if_new},
  {"apps", "daemonsets", of_template, on_update::new_generation},
  {"apps", "deployments", of_named_template, on_update::new_generation},
  {"apps", "replicasets", of_named_template, on_update::new_generation},
  {"apps", "statefulsets", of_stateful_set, on_update::new_generation},
  {"batch", "cronjobs", of_cron_job, on_update::new_generation},
  {"batch", "jobs", of_job, on_update::new_generation},
  {"discovery.k8s.io", "endpointslices", of_endpoint_slice, on_update::if_new},
  {"networking.k8s.io", "ingresses", of_ingress, on_update::never},
  {"networking.k8s.io", "networkpolicies", of_network_policy, on_update::always},
  {"node.k8s.io", "runtimeclasses", of_runtime_class, on_update::always},
  {"resource.k8s.io", "resourceslices", of_resource_slice, on_update::always},
  {"storage.k8s.io", "csidrivers", of_storage_driver, on_update::if_new},
  {"storage.k8s.io", "csistoragecapacities", of_storage_capacity, on_update::always},
  {"storage.k8s.io", "storageclasses", of_storage_class, on_update::always},
}};

constexpr std::array<std::pair<std::string_view, const char*>, 8> old_labels{{
  {"beta.kubernetes.io/arch", R"(deprecated since v1.14; use "kubernetes.io/arch" instead)"},
  {"beta.kubernetes.io/os", R"(deprecated since v1.14; use "kubernetes.io/os" instead)"},
  {"failure-domain.beta.kubernetes.io/region",
   R"(deprecated since v1.17; use "topology.kubernetes.io/region" instead)"},
  {"failure-domain.beta.kubernetes.io/zone",
   R"(deprecated since v1.17; use "topology.kubernetes.io/zone" instead)"},
  {"beta.kubernetes.io/instance-type",
   R"(deprecated since v1.17; use "node.kubernetes.io/instance-type" instead)"},
  {"app.kubernetes.io/created-by", "deprecated since v1.19"},
  {"scheduler.alpha.kubernetes.io/preferAvoidPods",
   "deprecated since v1.22; use Taints and Tolerations instead"},
  {"node-role.kubernetes.io/master", R"(use "node-role.kubernetes.io/control-plane" instead)"},
}};

/// An address in the one form that all programs write; "" when it is none.
std::string canonical(const std::string& text) {
  std::array<unsigned char, 16> bytes{};
  std::array<char, INET6_ADDRSTRLEN> out{};
  auto family = text.find(':') == text.npos ? AF_INET : AF_INET6;
  if (inet_pton(family, text.c_str(), bytes.data()) != 1)
    return {};
  constexpr std::array<unsigned char, 12> mapped{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};
  auto four = family == AF_INET6 && std::equal(mapped.begin(), mapped.end(), bytes.begin());
  inet_ntop(four ? AF_INET : family, four ? bytes.data() + mapped.size() : bytes.data(), out.data(),
            out.size());
  return out.data();
}

/// The address of a range with the bits behind its prefix cleared; "" when it is no range.
std::string network_of(const std::string& address, unsigned prefix) {
  std::array<unsigned char, 16> bytes{};
  std::array<char, INET6_ADDRSTRLEN> out{};
  auto family = address.find(':') == address.npos ? AF_INET : AF_INET6;
  if (inet_pton(family, address.c_str(), bytes.data()) != 1)
    return {};
  for (unsigned bit = prefix; bit < bytes.size() * 8; ++bit)
    bytes[bit / 8] &= static_cast<unsigned char>(~(0x80U >> (bit % 8)));
  inet_ntop(family, bytes.data(), out.data(), out.size());
  return out.data();
}

} // namespace

void notes::add(std::string text) {
  if (!full() && std::ranges::find(texts_, text) == texts_.end())
    texts_.push_back(std::move(text));
}

std::vector<std::string> merge_owners(json& metadata) {
  std::vector<std::string> twice;
  auto owners = metadata.is_object() ? metadata.find("ownerReferences") : metadata.end();
  if (owners == metadata.end() || !owners->is_array())
    return twice;
  if (owners->size() < 2)
    return twice;
  auto kept = json::array();
  std::set<json> seen;
  for (auto& owner : *owners)
    if (seen.insert(owner).second)
      kept.push_back(std::move(owner));
    else
      twice.push_back(text_of(owner, "uid"));
  *owners = std::move(kept);
  return twice;
}

std::string in_quotes(std::string_view text) {
  return json(text).dump(-1, ' ', false, json::error_handler_t::replace);
}

const char* old_node_label(std::string_view key) {
  auto found = std::find_if(old_labels.begin(), old_labels.end(),
                            [&](const auto& l) { return l.first == key; });
  return found == old_labels.end() ? nullptr : found->second;
}

void note_expressions(const json& list, const field_path& at, notes& out) {
  for (std::size_t i = 0; i < list.size(); ++i)
    if (auto key = text_of(list[i], "key"); const char* said = old_node_label(key))
      out.at(at[i] / "key", key + " is " + said);
}

void note_fractions(const json& amounts, std::initializer_list<const char*> names,
                    const field_path& at, notes& out) {
  for (const char* name : names) {
    auto text = text_of(amounts, name);
    auto amount = text.empty() ? result<api::quantity>{failure{}} : api::quantity::parse(text);
    if (amount && !amount->whole())
      out.at(at.key(name),
             "fractional byte value " + in_quotes(text) + " is invalid, must be an integer");
  }
}

void note_address(const json& value, const field_path& at, notes& out) {
  const auto text = value.is_string() ? value.get<std::string>() : std::string{};
  auto plain = canonical(text);
  if (plain.empty() || plain == text)
    return;
  if (plain.find(':') == plain.npos)
    out.at(at,
           "non-standard IP address " + in_quotes(text) + " is invalid: use " + in_quotes(plain));
  else
    out.at(at, "IPv6 address " + in_quotes(text) + " should be in RFC 5952 canonical format ("
                 + in_quotes(plain) + ")");
}

void note_range(const json& value, const field_path& at, notes& out) {
  const auto text = value.is_string() ? value.get<std::string>() : std::string{};
  auto slash = text.find('/');
  unsigned prefix = 0;
  if (slash == text.npos
      || std::from_chars(text.data() + slash + 1, text.data() + text.size(), prefix).ec
           != std::errc{})
    return;
  auto address = text.substr(0, slash);
  auto plain = canonical(address);
  auto network = network_of(address, prefix);
  auto length = "/" + std::to_string(prefix);
  if (plain.empty() || network.empty())
    return;
  if (canonical(network) != plain)
    out.at(at, "CIDR value " + in_quotes(text) + " is ambiguous in this context (should be "
                 + in_quotes(network + length) + " or "
                 + in_quotes(plain + (plain.find(':') == plain.npos ? "/32" : "/128")) + "?)");
  else if (plain != address)
    out.at(at, "IPv6 CIDR value " + in_quotes(text) + " should be in RFC 5952 canonical format ("
                 + in_quotes(plain + length) + ")");
}

void note_claim_spec(const json& spec, const field_path& at, notes& out) {
  for (const char* side : {"requests", "limits"})
    note_fractions(member(member(spec, "resources"), side), {"storage"}, at / "resources" / side,
                   out);
}

std::vector<std::string> warnings(const schema::resource& of, const json& tree, const json* old) {
  auto found = std::find_if(warning_table.begin(), warning_table.end(), [&](const kind_notes& k) {
    return (k.plural == of.plural || k.plural.empty()) && k.group == of.group;
  });
  if (of.custom)
    found = &of_custom_kinds;
  else if (found == warning_table.end())
    return {};
  auto generation = [](const json& of_tree) {
    return number_of(member(of_tree, "metadata"), "generation");
  };
  if (old
      && (found->change == on_update::never
          || (found->change == on_update::new_generation && generation(tree) == generation(*old))))
    return {};
  notes out;
  found->look(tree, out);
  auto all = out.take();
  if (old && found->change == on_update::if_new && !all.empty())
    for (const auto& known : warnings(of, *old, nullptr))
      std::erase(all, known);
  return all;
}

} // namespace troupe::rules
