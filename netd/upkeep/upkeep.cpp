#include "netd/upkeep/upkeep.hpp"

#include "config/base/printable.hpp"
#include "netd/firewall/firewall.hpp"
#include "netd/host/link.hpp"
#include "netd/host/probe.hpp"
#include "netd/host/sysctl.hpp"
#include "netd/model/ranges.hpp"

#include <algorithm>
#include <array>
#include <cstdio>

namespace troupe::netd {

using checkup::severity;

namespace {

upkeep::parts without_unused_ranges(upkeep::parts of) {
  if (!of.pods)
    of.options.cluster_cidr.clear();
  if (!of.rules)
    of.options.service_cidr.clear();
  return of;
}

} // namespace

class upkeep::rules_driver final : public proxy {
public:
  explicit rules_driver(std::shared_ptr<upkeep> of) : u_(std::move(of)) {}
  result<void> apply(const route_changes& changes) override {
    std::lock_guard guard{u_->lock_};
    if (!u_->has_rules_)
      CHECK_RETURN(u_->survey());
    u_->has_rules_ = true;
    return u_->of_.rules->apply(changes);
  }
  result<void> verify() override {
    std::lock_guard guard{u_->lock_};
    return u_->verify_rules();
  }
  result<void> close() override {
    std::lock_guard guard{u_->lock_};
    u_->has_rules_ = false;
    return u_->of_.rules->close();
  }

private:
  std::shared_ptr<upkeep> u_;
};

class upkeep::pods_driver final : public pod_network {
public:
  explicit pods_driver(std::shared_ptr<upkeep> of) : u_(std::move(of)) {}
  result<void> apply(const node_changes& changes) override {
    std::lock_guard guard{u_->lock_};
    u_->situation_changed_ |= u_->fitting_.put(changes);
    u_->has_nodes_ = true;
    CHECK_RETURN(u_->survey());
    return u_->apply_pods();
  }
  result<void> close() override {
    std::lock_guard guard{u_->lock_};
    u_->has_nodes_ = false;
    u_->watch_.doubt();
    if (std::exchange(u_->made_bridge_, false))
      CHECK_RETURN(host::delete_link(u_->of_.options.bridge));
    return u_->of_.pods->close();
  }

private:
  std::shared_ptr<upkeep> u_;
};

upkeep::upkeep(parts of)
    : of_(without_unused_ranges(std::move(of))), fitting_(of_.options), host_ports_(of_.options) {}

std::shared_ptr<proxy> upkeep::as_proxy() {
  return of_.rules ? std::make_shared<rules_driver>(shared_from_this()) : nullptr;
}

std::shared_ptr<pod_network> upkeep::as_pod_network() {
  return of_.pods ? std::make_shared<pods_driver>(shared_from_this()) : nullptr;
}

result<void> upkeep::survey() {
  if (auto now = of_.around(); now != around_) {
    around_ = std::move(now);
    watch_.doubt();
  }
  if (watch_.routes_changed()) {
    OR_RETURN(auto routes, watch_.list());
    fitting_.set_machine(
      {around_.address, std::move(routes), around_.name_servers, around_.masters});
    situation_changed_ = true;
  }
  if (of_.rules) {
    const auto here = fitting_.now();
    of_.rules->spare(here.spared, here.ceded);
  }
  return {};
}

result<void> upkeep::apply_pods() {
  const auto plan = fitting_.take_plan();
  const bool links_changed = watch_.take_links_changed();
  auto done = of_.pods->apply(plan, links_changed);
  if (!plan.whole)
    watch_.pass_over(plan.routes, plan.gone);
  const bool shown = std::exchange(shows_gateway_, !plan.yields && fitting_.now().far != 0);
  result<void> bridged;
  if (plan.yields && std::exchange(made_bridge_, false))
    bridged = host::delete_link(of_.options.bridge);
  if (shows_gateway_ && (!shown || links_changed || plan.whole))
    bridged = show_gateway(plan.self->pod_cidr);
  if (!done || !bridged)
    watch_.doubt(); // the next attempt compares everything
  return bridged ? done : bridged;
}

/// Nodes on other segments probe the bridge's address, which CNI would make only for a first pod.
result<void> upkeep::show_gateway(const std::string& subnet) {
  const auto& bridge = of_.options.bridge;
  const auto gateway = address_in(subnet, 1) + subnet.substr(subnet.find('/'));
  if (!host::link_exists(bridge)) {
    const auto n = range_of(subnet).base;
    std::array<char, 18> mac{}; // without one of its own it would change with its ports
    (void)std::snprintf(mac.data(), mac.size(), "02:54:%02x:%02x:%02x:%02x", n >> 24, n >> 16 & 255,
                        n >> 8 & 255, n & 255);
    made_bridge_ = host::create_bridge(bridge, gateway, mac.data()).has_value(); // or CNI was first
  }
  return host::add_address(bridge, gateway);
}

void upkeep::probe_far_nodes() {
  std::vector<host::probe> probes; // of each node, then of its gateway
  {
    std::lock_guard guard{lock_};
    const auto self = fitting_.now().plan.self;
    for (const auto& n : has_nodes_ ? fitting_.to_probe() : std::vector<node_network>{}) {
      probes.push_back({around_.address, n.address, around_.kubelet_port, true});
      probes.push_back(
        {address_in(self->pod_cidr, 1), address_in(n.pod_cidr, 1), around_.kubelet_port});
    }
  }
  const auto answers = host::answered(probes, 1s).value_or(std::vector<bool>(probes.size()));
  std::lock_guard guard{lock_};
  for (std::size_t i = 0; i < probes.size(); i += 2)
    fitting_.note_probe(probes[i].to, answers[i], answers[i + 1]);
}

result<void> upkeep::verify_rules() {
  auto same = of_.rules->verify();
  if (!same)
    repairs_.insert("the rules for Services and masquerading");
  return same;
}

checkup::findings upkeep::look_at_network() {
  probe_far_nodes();
  std::lock_guard guard{lock_};
  if (auto seen = survey(); !seen)
    return {{severity::degraded, "NetworkUnknown", seen.error().message, "try `ip route`"}};
  auto out = fitting_.now().findings;
  if (has_nodes_) {
    if (auto done = apply_pods(); !done) {
      auto forwards = host::read_sysctl("net/ipv4/ip_forward");
      out.push_back({forwards && *forwards == "1" ? severity::degraded : severity::unfit,
                     "PodNetworkFailed", done.error().message, "see `troupe preflight node`"});
    }
    repairs_.merge(of_.pods->take_repairs());
  }
  if (has_rules_) {
    std::ignore = verify_rules(); // `apply` makes them again
    if (auto done = of_.rules->apply({}); !done)
      out.push_back({of_.rules->exists() ? severity::degraded : severity::unfit,
                     "ServiceRulesFailed", printable_line(done.error().message.substr(0, 300)),
                     "free the port if one is named; else see `troupe preflight node`"});
  }
  constexpr std::size_t most_repairs = 8;
  std::vector<std::string> repaired(repairs_.begin(), repairs_.end());
  repairs_.clear();
  if (repaired.size() > most_repairs) {
    repaired.resize(most_repairs);
    repaired.emplace_back("more");
  }
  if (!repaired.empty())
    out.push_back({severity::repaired, "NetworkRepaired", "changed or removed: " + joined(repaired),
                   "it was restored"});
  return out;
}

std::optional<firewall::situation> upkeep::changed_situation() {
  std::lock_guard guard{lock_};
  if (!std::exchange(situation_changed_, false))
    return std::nullopt;
  const auto here = fitting_.now();
  const auto wanted = plan_pod_network(of_.options, fitting_.nodes());
  firewall::situation out{.pods = of_.options.cluster_cidr,
                          .bridge = of_.options.bridge,
                          .pod = address_in(of_.options.cluster_cidr, 2),
                          .address = around_.address,
                          .uplink = here.uplink,
                          .segment = here.segment,
                          .dns_port = around_.dns_port,
                          .ports = around_.ports,
                          .member_ports = around_.member_ports,
                          .all_members = !of_.pods || wanted.self};
  auto addresses = around_.masters;
  for (const auto& [name, n] : fitting_.nodes())
    addresses.push_back(n.address);
  if (wanted.self)
    out.pod = address_in(wanted.self->pod_cidr, 2);
  if (!wanted.routes.empty())
    out.other_pod = address_in(wanted.routes.front().destination, 2);
  std::vector<ipv4_range> members;
  for (const auto& address : addresses)
    if (auto one = ipv4_range::parse(address);
        one && address != out.address && !address.starts_with("127."))
      members.push_back(*one);
  out.members = merged(std::move(members));
  return out;
}

checkup::findings upkeep::look_at_host_ports() {
  auto restored = of_.pods ? host_ports_.restore() : result<bool>{false};
  if (!restored)
    return {{severity::degraded, "HostPortsFailed",
             "the rules for host ports cannot be restored: " + restored.error().message,
             "install iptables and the CNI plugins, or delete the pods that have host ports"}};
  if (*restored)
    return {{severity::repaired, "NetworkRepaired", "changed or removed: the rules for host ports",
             "they were restored"}};
  return {};
}

checkup::findings upkeep::look_at_firewall() {
  if (auto now = changed_situation(); now && *now != situation_) {
    situation_ = std::move(*now);
    generation_.reset();
  }
  auto generation = rules_.now();
  if (generation && generation_ == *generation && !host_ports_.unsettled()
      && !firewall::has_legacy_tables())
    return {};
  auto out = look_at_host_ports();
  // Else there is nothing to do, and little is known.
  if (of_.manage_firewall || situation_.all_members)
    std::ranges::move(firewall::tend(situation_, of_.manage_firewall), std::back_inserter(out));
  // What went wrong is tried again: installing a program changes no rule.
  generation_ = generation && out.empty() ? std::optional{*generation} : std::nullopt;
  return out;
}

} // namespace troupe::netd
