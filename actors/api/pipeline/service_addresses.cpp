#include "actors/api/pipeline/service_addresses.hpp"

#include "actors/api/pipeline/access.hpp"
#include "actors/api/pipeline/change.hpp"
#include "actors/api/rules/checks.hpp"
#include "config/api/peek.hpp"
#include "config/base/ip_range.hpp"
#include "store/base/filing.hpp"

#include <algorithm>
#include <set>

namespace troupe::pipeline {
namespace {

using address_set = std::set<std::string>;

/// An address in its usual spelling, and ::ffff:10.0.0.1 as IPv4; any other text as it is.
std::string unmapped(const std::string& address) {
  constexpr std::string_view mapped = "::ffff:";
  const auto parsed = ip_range::parse_address(address);
  auto out = parsed ? parsed->text() : address;
  const bool is_mapped = parsed && out.starts_with(mapped) && out.find('.') != std::string::npos;
  return is_mapped ? out.substr(mapped.size()) : out;
}

/// The texts of a list, or of a member of each of its items.
address_set addresses_in(const json& list, const char* field = nullptr) {
  address_set out;
  for (const auto& item : list)
    if (const auto& text = field != nullptr ? rules::member(item, field) : item; text.is_string())
      out.insert(unmapped(text.get<std::string>()));
  return out;
}

json stored_part(std::string_view body, api::path where) {
  auto raw = api::peek_raw(body, where);
  return raw ? json::parse(*raw, nullptr, false) : json();
}

std::vector<std::string> addresses_of_node(std::string_view body) {
  auto all = addresses_in(stored_part(body, {"status", "addresses"}), "address");
  return {all.begin(), all.end()};
}

/// Beside its cluster IP.
std::vector<std::string> addresses_of_service(std::string_view body) {
  auto all = addresses_in(stored_part(body, {"spec", "externalIPs"}));
  all.merge(addresses_in(stored_part(body, {"status", "loadBalancer", "ingress"}), "ip"));
  return {all.begin(), all.end()};
}

/// What one version of a Service claims beside an ordinary cluster IP.
struct address_claims {
  std::string reserved_ip; // a cluster IP of it, when that is the DNS's or the API's
  address_set external;
  address_set wished;   // loadBalancerIP
  address_set balanced; // status.loadBalancer
  std::set<std::pair<std::string, std::int64_t>> ports;

  address_claims(const json& service, const api::cluster_addresses& own) {
    using rules::member;
    const auto& spec = member(service, "spec");
    auto cluster_ips = addresses_in(member(spec, "clusterIPs"));
    cluster_ips.insert(unmapped(rules::text_of(spec, "clusterIP")));
    for (const auto& ip : cluster_ips)
      if (!own.as_cluster_ip(ip).empty())
        reserved_ip = ip;
    external = addresses_in(member(spec, "externalIPs"));
    if (auto ip = rules::text_of(spec, "loadBalancerIP"); !ip.empty())
      wished.insert(unmapped(ip));
    balanced =
      addresses_in(member(member(member(service, "status"), "loadBalancer"), "ingress"), "ip");
    for (const auto& port : member(spec, "ports"))
      ports.emplace(rules::text_of(port, "protocol"), rules::number_of(port, "port").value_or(0));
  }
};

/// Whether the client may do the same to a Service of kube-system.
bool administers_addresses(const context& c, bool creates) {
  auto roles = policy_of(c.env, c.view);
  auto may = [&](const char* verb) {
    auto question = authz::asks(c.request.from, verb, "", "services", api::trusted_namespace, "");
    question.subresource = c.request.subresource;
    return authz::decide(question, c.view, *roles).allowed;
  };
  return creates ? may("create") : may("update") || may("patch");
}

/// "ADDRESS is ..." of one of `wanted` that is not free for the request's namespace; else empty.
std::string first_foreign(const context& c, const address_set& wanted) {
  const api::cluster_addresses second{
    .pods = c.env.set.second_pod_cidr, .services = c.env.set.second_service_cidr, .dns = {}};
  for (const auto& own : {cluster_addresses_of(c.env.set), second})
    for (const auto& address : wanted)
      if (auto what = own.as_external(address); !what.empty())
        return address + " is " + std::string{what};
  std::string out;
  auto look = [&](const auto& taken, const char* what) {
    for (const auto& address : taken)
      if (out.empty() && wanted.contains(address))
        out = address + " is " + what;
    return out.empty();
  };
  look(c.env.set.api_hosts, "an address of the API");
  if (auto masters = c.view.get(key_of({"", "endpoints", "default", "kubernetes"})))
    for (const auto& subset : stored_part(masters->value, {"subsets"}))
      look(addresses_in(rules::member(subset, "addresses"), "ip"), "the address of a master");
  const std::vector<std::string> terms(wanted.begin(), wanted.end());
  store::scan_filed(c.view, {prefix_of("", "nodes"), "by address", addresses_of_node}, terms,
                    [&](const store::record_ptr& node) {
                      return look(addresses_of_node(node->value), "the address of a node");
                    });
  auto same_namespace = prefix_of("", "services", c.request.ns);
  store::scan_filed(c.view, {prefix_of("", "services"), "by address", addresses_of_service}, terms,
                    [&](const store::record_ptr& other) {
                      return other->key.starts_with(same_namespace)
                             || look(addresses_of_service(other->value),
                                     "the address of a Service in another namespace");
                    });
  return out;
}

failure address_refused(const context& c, const char* field, const std::string& why) {
  return forbidden(c, c.object_name,
                   field + (": " + why)
                     + ". Choose another address, or ask an administrator: only a user who may "
                       "write Services in kube-system may give it to a Service");
}

result<void> check_free(const context& c, const char* field, const address_set& wanted) {
  if (auto why = wanted.empty() ? std::string() : first_foreign(c, wanted); !why.empty())
    return address_refused(c, field, why);
  return {};
}

bool is_trust_condition(const json& condition) {
  return rules::text_of(condition, "type") == api::addresses_trusted;
}

/// Whatever the client wrote of the condition, it is as in `old`.
void keep_trust(json& tree, const json& old) {
  auto conditions_of = [](const json& service) -> const json& {
    return rules::member(rules::member(service, "status"), "conditions");
  };
  const auto& had = conditions_of(old);
  auto before = std::find_if(had.begin(), had.end(), is_trust_condition);
  const auto& has = conditions_of(tree);
  auto count = std::count_if(has.begin(), has.end(), is_trust_condition);
  if (before == had.end() ? count == 0
                          : count == 1 && std::find(has.begin(), has.end(), *before) != has.end())
    return;
  auto all = json::array();
  std::remove_copy_if(has.begin(), has.end(), std::back_inserter(all), is_trust_condition);
  if (before != had.end())
    all.push_back(*before);
  tree["status"]["conditions"] = std::move(all);
}

void note_trust(const context& c, json& tree, bool trusted) {
  set_condition(tree,
                {{"type", api::addresses_trusted},
                 {"status", trusted ? "True" : "False"},
                 {"reason", trusted ? "Administrator" : "NoAdministrator"},
                 {"message", trusted ? "An administrator chose the addresses."
                                     : "The externalIPs serve clients outside the cluster only."}},
                c.env.now);
}

} // namespace

api::cluster_addresses cluster_addresses_of(const settings& set) {
  return {.pods = set.pod_cidr, .services = set.service_cidr, .dns = set.dns_address};
}

result<void> guard_addresses(const context& c, json& tree, const json* old) {
  static const json none;
  const auto& before = old != nullptr ? *old : none;
  keep_trust(tree, before);
  auto own = cluster_addresses_of(c.env.set);
  address_claims now{tree, own};
  address_claims was{before, own};
  auto more_ports = !std::ranges::includes(was.ports, now.ports);
  auto selector = [](const json& of) -> const json& {
    return rules::member(rules::member(of, "spec"), "selector");
  };
  auto reserved =
    !now.reserved_ip.empty()
    && (now.reserved_ip != was.reserved_ip || more_ports || selector(tree) != selector(before));
  auto external =
    !now.external.empty() && (more_ports || !std::ranges::includes(was.external, now.external));
  std::erase_if(now.wished, [&](const auto& one) { return was.wished.contains(one); });
  std::erase_if(now.balanced, [&](const auto& one) { return was.balanced.contains(one); });
  if (!reserved && !external && now.wished.empty() && now.balanced.empty())
    return {};
  auto trusted = administers_addresses(c, old == nullptr);
  if (!trusted) {
    if (!now.reserved_ip.empty())
      return address_refused(c, "spec.clusterIP",
                             now.reserved_ip + " is "
                               + std::string{own.as_cluster_ip(now.reserved_ip)});
    CHECK_RETURN(check_free(c, "spec.externalIPs", external ? now.external : address_set{}));
    CHECK_RETURN(check_free(c, "spec.loadBalancerIP", now.wished));
    CHECK_RETURN(check_free(c, "status.loadBalancer.ingress", now.balanced));
  }
  if (external || (reserved && now.reserved_ip == own.dns))
    note_trust(c, tree, trusted);
  return {};
}

} // namespace troupe::pipeline
