#include "actors/main/node/node_wishes.hpp"

#include "actors/api/http/client.hpp"
#include "actors/main/master/https_get.hpp"
#include "actors/main/process/version.hpp"
#include "config/base/dns_names.hpp"
#include "config/kubeconfig/kubeconfig.hpp"
#include "config/settings/values.hpp"

namespace troupe::program {
namespace {

result<std::map<std::string, duration>> durations_in(const std::string& key,
                                                     const settings::pairs& given) {
  std::map<std::string, duration> out;
  for (const auto& [name, text] : given)
    if (auto done = settings::read(&out[name], settings::written_text(text)); !done)
      return failure{reason::invalid, key + ", " + name + ": " + done.error().message};
  return out;
}

result<kubelet::node_settings> node_settings_of(const settings::node& with) {
  kubelet::node_settings out{.name = with.name,
                             .address = with.address,
                             .port = with.port,
                             .max_pods = with.max_pods,
                             .labels = with.labels,
                             .taints = with.taints,
                             .soft_pod_grace = with.eviction_pod_grace,
                             .transition = with.pressure_transition};
  out.version = server_version();
  out.second_address = with.second_address;
  out.holds_pods = std::ranges::count(with.enforce_allocatable, std::string{"pods"}) > 0;
  OR_RETURN(out.reserved, kubelet::reserved_of("systemReserved", with.system_reserved));
  OR_RETURN(auto for_troupe, kubelet::reserved_of("kubeReserved", with.kube_reserved));
  out.reserved += for_troupe;
  OR_RETURN(out.least, kubelet::thresholds_of(with.eviction_hard));
  OR_RETURN(auto grace, durations_in("evictionSoftGracePeriod", with.eviction_soft_grace));
  OR_RETURN(out.soft, kubelet::soft_thresholds_of(with.eviction_soft, grace));
  return out;
}

result<kubelet::statics::url_source> url_source_of(const settings::node& with) {
  const auto& url = with.static_url;
  if (url.empty())
    return kubelet::statics::url_source{};
  auto server = url.substr(0, url.find_first_of("/?", url.find("//") + 2));
  auto at = kubeconfig::parse_server(server);
  if (!at || server.find('@') != server.npos || url.find_first_of(" \r\n") != url.npos)
    return failure{reason::invalid, "staticPodURL must be http[s]://HOST[:PORT][/PATH]; "
                                    "credentials go into staticPodURLHeader"};
  http::request get;
  get.target = url.substr(server.size());
  if (!get.target.starts_with('/'))
    get.target = "/" + get.target;
  for (const auto& [name, value] : with.static_url_headers)
    get.fields.add(name, value);
  std::optional<pki::tls_context> tls;
  if (at->tls) {
    OR_RETURN(auto bundle, read_ca_bundle());
    OR_RETURN(tls, pki::tls_context::client({.ca_pem = bundle, .alpn = {"http/1.1"}}));
  }
  http::client_settings to{.host = at->host, .port = at->port, .max_answer = 1U << 20};
  auto fetch = [to, tls, get]() -> result<std::string> {
    OR_RETURN(auto answer, http::client(to, tls).ask(get, 10s));
    if (answer.code != 200)
      return failure{reason::unavailable, "it answered HTTP code " + std::to_string(answer.code)};
    return answer.body ? std::string{*answer.body} : std::string{};
  };
  return kubelet::statics::url_source{fetch, with.http_check, with.data_dir + "/static-pods.yaml"};
}

} // namespace

result<node_wishes> wishes_of(const settings::node& with) {
  node_wishes out;
  OR_RETURN(auto by_priority,
            durations_in("shutdownGracePeriodByPodPriority", with.shutdown_by_priority));
  OR_RETURN(out.shutdown,
            kubelet::relief::stages_of(with.shutdown_grace, with.shutdown_critical, by_priority));
  OR_RETURN(out.manifests, url_source_of(with));
  auto& k = out.values;
  OR_RETURN(k.node, node_settings_of(with));
  k.data_dir = with.data_dir;
  k.cgroup_root = with.cgroup_root.empty()
                    ? "/troupe/" + with.cluster + "/" + fitted_name(with.name, 63)
                    : with.cgroup_root;
  k.pod_logs = with.pod_logs;
  k.pulls =
    with.serialize_pulls ? engine::pulls::one_by_one : engine::pulls{with.max_parallel_pulls};
  k.status_update = with.status_update;
  k.status_report = with.status_report;
  k.lease_duration = with.lease_duration;
  k.resync = with.sync_frequency;
  k.follow_contents = with.volume_sync;
  k.log_bytes = with.log_max_bytes;
  k.log_files = with.log_max_files;
  k.cluster_domain = with.net.dns_domain;
  return out;
}

} // namespace troupe::program
