#include "actors/names/follower.hpp"

#include "runtime/host/resolv.hpp"

#include <algorithm>

namespace troupe::names {

follower::follower(const settings::node& with, std::shared_ptr<dns::server_apart> server,
                   std::string why_not)
    : file_(with.resolv_conf)
    , own_address_(with.net.dns_address)
    , forwards_(with.dns_upstreams.empty())
    , server_(std::move(server))
    , why_not_(std::move(why_not)) {
  refresh();
}

void follower::refresh() {
  std::lock_guard guard{lock_};
  if (server_) {
    auto again = server_->revive();
    failure_ = again ? "" : again.error().message;
    if (again && *again)
      forgot_ = revived_ = true;
  }
  auto now = runtime::read_resolv(file_);
  if (std::exchange(had_servers_, !now.servers.empty()) && now.servers.empty())
    return; // the file is perhaps being written
  machine->set(now);
  if (!server_ || !forwards_)
    return;
  if (now.servers.empty())
    now.servers = {"127.0.0.1"}; // as glibc does
  std::vector<dns::upstream> found;
  for (const auto& text : now.servers)
    if (auto one = dns::parse_upstream(text); one && text != own_address_)
      found.push_back(*one);
  server_->forward({}, std::move(found));
}

checkup::findings follower::look() {
  using checkup::severity;
  refresh();
  std::lock_guard guard{lock_};
  checkup::findings out;
  if (std::exchange(revived_, false))
    out.push_back({severity::repaired, "DNSRestarted", "the node's DNS server had ended",
                   "it was started again"});
  if (auto why = why_not_ + failure_; !why.empty())
    out.push_back({severity::degraded, "NoClusterDNS", why, "correct that and restart the node"});
  const auto servers = machine->get().servers;
  auto is_loopback = [](const std::string& one) { return one.starts_with("127.") || one == "::1"; };
  if (!server_ && !servers.empty() && std::ranges::all_of(servers, is_loopback))
    out.push_back({severity::degraded, "NoNameServer",
                   file_ + " names only servers on the loopback interface, which pods cannot reach",
                   "set resolvConf to a file with other servers, or clusterDNSEnabled to true"});
  return out;
}

} // namespace troupe::names
