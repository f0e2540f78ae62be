#include "netd/upkeep/upkeep.hpp"

#include "config/base/printable.hpp"
#include "netd/firewall/firewall.hpp"
#include "netd/host/link.hpp"
#include "netd/host/sysctl.hpp"
#include "netd/upkeep/probing.hpp"

#include <algorithm>
#include <filesystem>

namespace troupe::netd {

using checkup::severity;

namespace {

upkeep::parts without_unused_ranges(upkeep::parts of) {
  if (!of.pods)
    of.options.cluster_cidr.clear();
  if (!of.rules)
    of.options.service_cidr = of.options.second_service_cidr = "";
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
    const auto spared = u_->spared_;
    CHECK_RETURN(u_->survey());
    auto done = u_->apply_pods();
    if (u_->has_rules_ && u_->spared_ != spared) // else a node there is refused for a while
      keep_first(done, u_->of_.rules->apply({}));
    return done;
  }
  result<void> close() override {
    std::lock_guard guard{u_->lock_};
    u_->has_nodes_ = false;
    u_->watch_.doubt();
    auto done = u_->of_.carriers ? u_->of_.carriers->remove() : result<void>{};
    if (std::exchange(u_->made_bridge_, false))
      keep_first(done, host::delete_link(u_->of_.options.bridge));
    keep_first(done, u_->of_.pods->close());
    return done;
  }

private:
  std::shared_ptr<upkeep> u_;
};

upkeep::upkeep(parts of)
    : of_(without_unused_ranges(std::move(of)))
    , fitting_(of_.options)
    , watch_(of_.options.ipv6_node
             || has_ipv6({of_.options.cluster_cidr, of_.options.second_cluster_cidr,
                          of_.options.service_cidr, of_.options.second_service_cidr}))
    , host_ports_(of_.options) {}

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
    of_.rules->spare(spared_ = here.spared, here.ceded);
  }
  return {};
}

/// Once, when the Nodes are known: goes on where the last process stopped.
void upkeep::take_over() {
  const auto& o = of_.options;
  const auto self = fitting_.now().plan.self;
  const bool had_pods = std::filesystem::exists(o.cni_file) || (self && self->released);
  saved_routed_ = read_routed(o);
  auto routed = saved_routed_.value_or(std::set<std::string>{});
  if (!saved_routed_ && had_pods) // an upgrade
    for (const auto& [name, n] : fitting_.nodes())
      routed.insert(name);
  fitting_.inherit_routed(routed);
  const auto published = self ? self->offers : std::nullopt;
  for (const auto mode : carried_modes)
    if (published ? published->port_of(mode) != 0 : fitting_.needs(mode))
      of_.carriers->accept(mode);
}

void upkeep::announce() {
  const auto self = fitting_.nodes().find(of_.options.node);
  const bool is_first = self == fitting_.nodes().end() || !self->second.offers;
  if (took_over_ && (is_first || ports_open_))
    announced_->set(text(of_.carriers->offered()));
}

result<void> upkeep::save_routed() {
  if (!took_over_ || saved_routed_ == fitting_.routed())
    return {};
  CHECK_RETURN(write_routed(of_.options, fitting_.routed()));
  saved_routed_ = fitting_.routed();
  situation_changed_ = true;
  return {};
}

result<void> upkeep::apply_pods() {
  if (of_.carriers && !std::exchange(took_over_, true))
    take_over();
  auto done = save_routed();
  const auto plan = fitting_.take_plan();
  bool links_changed = watch_.take_links_changed();
  keep_first(done, keep_gateway(plan, links_changed || plan.whole));
  if (of_.carriers)
    keep_first(done, of_.carriers->extend(plan, links_changed));
  links_changed |= watch_.take_links_changed();
  keep_first(done, of_.pods->apply(plan, links_changed));
  watch_.pass_over(plan.routes, plan.gone, plan.whole);
  if (of_.carriers)
    keep_first(done, of_.carriers->prune());
  announce();
  if (!done)
    watch_.doubt(); // the next attempt compares everything
  return done;
}

/// CNI would give the bridge its addresses only for a first pod, and IPv6's only after a second of
/// duplicate address detection. Other nodes probe them, and the overlays send from them.
result<void> upkeep::keep_gateway(const podnet_plan& plan, bool looks) {
  const auto& o = of_.options;
  const bool wanted =
    plan.self && !plan.yields
    && (fitting_.now().probed != 0 || plan.overhead != 0 || has_ipv6(pod_ranges(o)));
  const bool shown = std::exchange(shows_gateway_, wanted);
  if (plan.yields && std::exchange(made_bridge_, false))
    return host::delete_link(o.bridge);
  if (!wanted || (shown && !looks))
    return {};
  // Running pods know its MAC address, and a repair for them is reported.
  if (const auto there = host::addresses(o.bridge, family_of(plan.self->pod_cidr));
      !host::is_up(o.bridge) || !there || there->empty())
    CHECK_RETURN(of_.pods->mend_bridge());
  if (!host::link_exists(o.bridge)) // without one of its own it would change with its ports
    made_bridge_ = host::create_bridge(o.bridge, "", mac_of(plan.self->pod_cidr, 0x02)).has_value();
  for (const auto& subnet : subnets_of(o, *plan.self))
    CHECK_RETURN(host::add_address(o.bridge, gateway_of(subnet) + subnet.substr(subnet.find('/'))));
  return host::is_up(o.bridge) ? result<void>{} : host::set_up(o.bridge);
}

/// Lets go of the lock while it waits. False: there was nobody to probe.
bool upkeep::probe_far_nodes(std::unique_lock<std::mutex>& held) {
  const probe_round round{fitting_, around_.kubelet_port};
  if (round.probes().empty())
    return false;
  held.unlock();
  const auto answers =
    host::answered(round.probes(), 1s).value_or(std::vector<bool>(round.probes().size()));
  held.lock();
  round.note(fitting_, answers);
  return true;
}

/// Repairs come first: what is broken here must not count against the others.
checkup::findings upkeep::look_at_pods(std::unique_lock<std::mutex>& held) {
  auto done = apply_pods();
  auto out = look_at_carriers();
  if (probe_far_nodes(held) && has_nodes_) // the answers may choose a way, or end the wait
    done = apply_pods();
  if (!done) {
    auto forwards = host::read_sysctl("net/ipv4/ip_forward");
    out.push_back({forwards && *forwards == "1" ? severity::degraded : severity::unfit,
                   "PodNetworkFailed", done.error().message, "see `troupe preflight node`"});
  }
  repairs_.merge(of_.pods->take_repairs());
  return out;
}

checkup::findings upkeep::look_at_carriers() {
  if (!took_over_)
    return {};
  situation_changed_ |= of_.carriers->retire(
    [&](pod_mode mode, const auto& learned) { return fitting_.needs(mode, learned); });
  announce();
  return of_.carriers->look();
}

result<void> upkeep::verify_rules() {
  auto same = of_.rules->verify();
  if (!same)
    repairs_.insert("the rules for Services and masquerading");
  return same;
}

checkup::findings upkeep::look_at_network() {
  std::unique_lock guard{lock_};
  if (auto seen = survey(); !seen)
    return {{severity::degraded, "NetworkUnknown", seen.error().message, "try `ip route`"}};
  auto of_pods = has_nodes_ ? look_at_pods(guard) : checkup::findings{};
  auto out = fitting_.now().findings;
  std::ranges::move(of_pods, std::back_inserter(out));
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

std::optional<std::vector<firewall::situation>> upkeep::changed_situation() {
  std::lock_guard guard{lock_};
  if (!std::exchange(situation_changed_, false))
    return std::nullopt;
  return situations_of(of_.options, fitting_, around_,
                       of_.carriers ? of_.carriers->offered() : offer{});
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
  if (auto now = changed_situation(); now && *now != situations_) {
    situations_ = std::move(*now);
    generation_.reset();
  }
  auto generation = rules_.now();
  if (generation && generation_ == *generation && !host_ports_.unsettled()
      && !firewall::has_legacy_tables())
    return {};
  auto out = look_at_host_ports();
  // Else there is nothing to do, and little is known.
  const bool all_members = situations_.front().all_members;
  if (of_.manage_firewall || all_members)
    for (const auto& one : situations_)
      for (auto& found : firewall::tend(one, of_.manage_firewall))
        if (std::ranges::count(out, found) == 0)
          out.push_back(std::move(found));
  if (all_members) {
    std::lock_guard guard{lock_};
    ports_open_ = true;
    announce();
  }
  // What went wrong is tried again: installing a program changes no rule.
  generation_ = generation && out.empty() ? std::optional{*generation} : std::nullopt;
  return out;
}

} // namespace troupe::netd
