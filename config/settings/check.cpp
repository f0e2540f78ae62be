// What one field cannot say by itself: how settings relate.
#include "config/settings/addresses.hpp"
#include "config/settings/families.hpp"
#include "config/settings/settings.hpp"
#include "config/settings/table.hpp"

#include <algorithm>

namespace troupe::settings {
namespace {

/// Collects what is wrong, one cause per key.
class findings {
public:
  void expect(bool holds, std::string_view key, std::string_view rule) {
    if (holds)
      return;
    why_.causes.push_back({std::string{key}, "FieldValueInvalid", std::string{rule}});
    why_.message += (why_.message.empty() ? "" : "; ") + std::string{key} + " " + std::string{rule};
  }
  result<void> outcome() && {
    if (why_.causes.empty())
      return {};
    why_.reason = reason::invalid;
    return std::move(why_);
  }

private:
  failure why_;
};

/// Each field by its row.
template <class T> void check_rows(T what, findings& f) {
  for (const auto& r : rows<T>())
    if (r.may_be.holds)
      f.expect(r.may_be.holds(r.in(what)), r.key, r.may_be.rule);
}

/// Not IPv4 in IPv6's form, nor link-local, nor multicast.
bool is_unicast(const ip_range& range) {
  return std::ranges::none_of(list{"::/8", "fe80::/10", "ff00::/8"}, [&](const auto& special) {
    return range.overlaps(*ip_range::parse(special));
  });
}

/// The two ranges of one family, each if it is given and can be read.
void check_family(const networks& net, bool primary, findings& f) {
  const std::string pods_key = primary ? "clusterCIDR" : "secondaryClusterCIDR";
  const auto* services_key = primary ? "serviceClusterIPRange" : "secondaryServiceClusterIPRange";
  const auto pods = parse_cidr(primary ? net.pod_cidr : net.second_pod_cidr);
  const auto services = parse_cidr(primary ? net.service_cidr : net.second_service_cidr);
  constexpr auto unicast = "must have global or unique local addresses, such as those of fd00::/8";
  if (pods) {
    const auto mask = node_mask_of(net, pods->family);
    f.expect(mask > pods->bits && mask <= width_of(pods->family) - 2,
             pods->family == ip_family::v6 && mask == net.node_mask_v6 ? "nodeCIDRMaskSizeIPv6"
                                                                       : "nodeCIDRMaskSize",
             "must be longer than " + pods_key + "'s and leave room for pods");
    f.expect(is_unicast(*pods), pods_key, unicast);
  }
  if (services) {
    f.expect(services->bits <= width_of(services->family) - 2, services_key,
             "must have at least 4 addresses");
    f.expect(is_unicast(*services), services_key, unicast);
  }
  if (pods && services) {
    f.expect(!pods->overlaps(*services), services_key, "must not overlap " + pods_key);
    f.expect(pods->family == services->family, services_key,
             "must be of the same IP family as " + pods_key);
  }
}

void check_networks(const networks& net, findings& f) {
  check_family(net, true, f);
  check_family(net, false, f);
  f.expect(net.second_pod_cidr.empty() || family_of(net.second_pod_cidr) != family_of(net.pod_cidr),
           "secondaryClusterCIDR", "must be of the other IP family than clusterCIDR");
  f.expect(net.second_service_cidr.empty() || !net.second_pod_cidr.empty(), "clusterCIDR",
           "must have two ranges when serviceClusterIPRange has two");
  const auto dns = ip_range::parse_address(net.dns_address);
  if (const auto services = parse_cidr(net.service_cidr))
    f.expect(dns && services->holds(*dns), "clusterDNS",
             net.second_service_cidr.empty()
               ? "must be an address of serviceClusterIPRange"
               : "must be one address, of the first range of serviceClusterIPRange");
}

/// The Service `kubernetes` leads to the masters' addresses. Released versions took an IPv6 address
/// beside IPv4 ranges, so only the reverse is refused.
void check_own_family(const master& m, findings& f) {
  const auto own = ip_range::parse_address(m.reached_at());
  f.expect(family_of(m.net.service_cidr) == ip_family::v4 || !own || own->family == ip_family::v6
             || own->text() == "0.0.0.0" || own->text().starts_with("127."),
           "advertiseAddress",
           "must be an IPv6 address, because the first range of serviceClusterIPRange is IPv6");
}

void check_links(const links& link, findings& f) {
  f.expect(link.dead_after >= 2 * link.heartbeat, "linkDeadAfter",
           "must be at least twice linkHeartbeatInterval");
}

void check_etcd(const master& m, findings& f) {
  f.expect(m.etcd_cert_file.empty() == m.etcd_key_file.empty(), "etcdKeyFile",
           "must be given with etcdCertFile, or neither");
  f.expect(m.etcd_cert_file.empty() || !m.etcd_ca_file.empty(), "etcdCAFile",
           "must be given with etcdCertFile");
}

void check_oidc(const master& m, findings& f) {
  if (m.oidc_issuer.empty())
    return f.expect(m.oidc_client.empty(), "oidcIssuerURL", "must be given with oidcClientID");
  f.expect(m.oidc_issuer.starts_with("https://"), "oidcIssuerURL", "must begin with https://");
  f.expect(!m.oidc_client.empty(), "oidcClientID", "must be given with oidcIssuerURL");
  f.expect(!m.oidc_user_claim.empty(), "oidcUsernameClaim", "must be given");
}

void check_relations(const master& m, findings& f) {
  check_networks(m.net, f);
  check_own_family(m, f);
  check_links(m.link, f);
  check_etcd(m, f);
  check_oidc(m, f);
  f.expect(m.raft_heartbeat > 0ms && 2 * m.raft_heartbeat <= m.election_timeout,
           "raftHeartbeatInterval", "must be at most half of electionTimeout");
  f.expect(m.node_monitor_grace > m.node_monitor_period, "nodeMonitorGracePeriod",
           "must be longer than nodeMonitorPeriod");
  f.expect(m.backoff_initial > 0s && m.backoff_initial <= m.backoff_max, "podInitialBackoffSeconds",
           "must be more than 0 and at most podMaxBackoffSeconds");
  f.expect(m.audit_policy.empty() || !m.audit_log.empty() || !m.audit_webhook.empty(),
           "auditPolicyFile", "says what is logged, and auditLogPath that nothing is");
}

void check_relations(const node& n, findings& f) {
  check_networks(n.net, f);
  f.expect(n.second_address.empty() || n.address.empty()
             || family_of(n.second_address) != family_of(n.address),
           "secondaryNodeIP", "must be of the other IP family than nodeIP");
  check_links(n.link, f);
  f.expect(n.status_update > 0s && n.status_update < n.lease_duration, "nodeStatusUpdateFrequency",
           "must be shorter than nodeLeaseDurationSeconds");
  f.expect(n.image_gc_low < n.image_gc_high && n.image_gc_high <= 100, "imageGCLowThresholdPercent",
           "must be below imageGCHighThresholdPercent");
}

template <class T> result<void> check_all(const T& what) {
  findings f;
  check_rows(what, f);
  check_relations(what, f);
  return std::move(f).outcome();
}

} // namespace

result<void> check(const master& what) { return check_all(what); }
result<void> check(const node& what) { return check_all(what); }

result<void> check(const up& what) {
  // Each process gets these from `up`, whatever its template says.
  auto filled = what;
  filled.master.name = filled.node.name = "any";
  filled.master.data_dir = filled.node.data_dir = "any";
  filled.master.bind_address = filled.node.bind_address = "127.0.0.1";
  findings f;
  check_rows(filled, f);
  check_relations(filled.master, f);
  check_relations(filled.node, f);
  return std::move(f).outcome();
}

} // namespace troupe::settings
