#include "actors/controllers/endpoints/ledger.hpp"
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/shell/ledgers.hpp"
#include "config/api/peek.hpp"
#include "config/settings/families.hpp"
#include "config/settings/master.hpp"

#include <unordered_map>

namespace troupe::control {
namespace {

constexpr duration look_for_suspects = 100ms;
constexpr const char* zone_label = "topology.kubernetes.io/zone";

std::string zone_of(const api::object_ptr& node) {
  auto at = node ? node->meta.labels.find(zone_label) : api::string_map::const_iterator{};
  return !node || at == node->meta.labels.end() ? std::string{} : at->second;
}

/// It reports that its pods and those of most other nodes do not reach each other. Its kubelet goes
/// on calling them ready.
bool is_cut_off(const cache& c, const api::object_ptr& node) {
  constexpr std::string_view reason = "PodsUnreachable";
  if (!node || std::string_view{*node->body}.find(reason) == std::string_view::npos)
    return false;
  const auto view = c.shared_view<views::node>(of::nodes, node);
  const auto* problem = view ? views::find(view->conditions, "MachineProblem") : nullptr;
  return problem != nullptr && problem->status == "True" && problem->reason == reason;
}

bool has_address(const api::object_ptr& pod) {
  return pod && api::peek_raw(*pod->body, {"status", "podIP"}).has_value();
}

bool is_managed_by(const api::object& slice, const char* manager) {
  auto at = slice.meta.labels.find("endpointslice.kubernetes.io/managed-by");
  return at != slice.meta.labels.end() && at->second == manager;
}

std::optional<api::label_selector> service_selector(const cache& c, const resource& of,
                                                    const api::object_ptr& o) {
  auto service = c.shared_view<views::service>(of, o);
  return service ? endpoints::selector_of(*service) : std::nullopt;
}

/// What the controllers of EndpointSlices and of Endpoints share. In their ledgers a change of
/// `of::nodes` names a pod whose node has another zone, or has become or ceased to be suspect.
template <class Ledger> class endpoint_books {
public:
  explicit endpoint_books(const dependencies& with)
      : suspects_(with.suspects)
      , ipv6_(settings::has_family(with.settings->net, ip_family::v6)) {}

  void concerns(const cache& c, const resource& of, const api::object_ptr& now,
                const api::object_ptr& before, keys& due) {
    if (of == of::nodes) {
      const auto& node = (now ? now : before)->meta.name;
      auto zone = zone_of(now);
      const bool turned =
        is_cut_off(c, now) ? cut_off_.insert(node).second : cut_off_.erase(node) > 0;
      if (zone == zone_of(before) && !turned)
        return;
      zone.empty() ? (void)zones_.erase(node) : (void)zones_.insert_or_assign(node, zone);
      return touch(c, node, due);
    }
    if (of == of::pods && !has_address(now) && !has_address(before))
      return;
    for (const auto& o : {now, before}) {
      if (!o)
        continue;
      if (of == of::pods) {
        if (o == now || !now || now->meta.labels != o->meta.labels)
          note_pod(c, of, o->meta, due);
      } else if (of == of::endpoint_slices) {
        if (auto at = o->meta.labels.find("kubernetes.io/service-name"); at != o->meta.labels.end())
          due.insert(key_of(o->meta.ns, at->second));
        if (const auto* owner = o->meta.controller(); owner != nullptr && owner->kind == "Service")
          all_.note(*due.insert(key_of(o->meta.ns, owner->name)).first, of, o->meta.name);
      } else { // services, and Endpoints by the same name
        all_.note(*due.insert(key_of(o->meta)).first, of, o->meta.name);
      }
    }
  }

  void tick(const cache& c, keys& due) {
    auto now = suspects_->get();
    auto last = std::exchange(note_, now).value_or(suspects_note{});
    if (now == last)
      return;
    if (now.suspended == last.suspended && (!now.suspended || now.seen == last.seen)) {
      last.nodes.merge(now.nodes);
      for (const auto& node : last.nodes)
        touch(c, node, due);
      return;
    }
    all_.clear(); // who was held back may become ready
    for (const auto& o : c.all(of::services))
      due.insert(key_of(o->meta));
  }

  actions plan(const cache& c, const std::string& key, const moment& m) {
    auto place = parts_of(key);
    auto service = as_served(
      c.shared_view<views::service>(of::services, c.get(of::services, place.first, place.second)));
    auto selector = service ? endpoints::selector_of(*service) : std::nullopt;
    if (!selector) {
      all_.forget(key);
      return {};
    }
    const auto& meta = service->meta;
    auto members = [&](const auto& add) {
      add(of::pods, c.selected(of::pods, meta.ns, *selector));
      add(of::endpoint_slices, c.owned(of::endpoint_slices, meta.ns, meta.uid));
    };
    auto& ledger = all_.of(key, service, members, [&](Ledger& to, const auto& of, const auto& name) {
      if (of == of::pods || of == of::nodes)
        to.put_pod(name, c.shared_view<views::pod>(of::pods, c.get(of::pods, meta.ns, name)),
                   of == of::nodes);
      else if (of != of::services)
        enter_own(to, c, meta, name);
    });
    endpoints::observed o{.seed = m.seed, .service = *service, .pods = {}};
    return decide(ledger, c, o);
  }

private:
  /// Released versions stored a headless Service with any ipFamilies, and served it over IPv4.
  endpoints::members::service_ptr as_served(endpoints::members::service_ptr service) const {
    const std::vector only_v4{ip_family::v4};
    if (ipv6_ || !service || service->cluster_ip != "None" || service->families == only_v4)
      return service;
    auto out = std::make_shared<views::service>(*service);
    out->families = only_v4;
    return out;
  }

  void note_pod(const cache& c, const resource& as, const api::metadata& pod, keys& due) {
    keys selecting;
    c.add_selecting(of::services, service_selector, pod, selecting);
    for (const auto& key : selecting)
      all_.note(key, as, pod.name);
    due.merge(selecting);
  }

  void touch(const cache& c, const std::string& node, keys& due) {
    for (const auto& o : c.pods_on(node))
      note_pod(c, of::nodes, o->meta, due);
  }

  static void enter_own(endpoints::slice_ledgers& to, const cache& c, const api::metadata& service,
                        const std::string& name) {
    auto o = c.get(of::endpoint_slices, service.ns, name);
    const auto* owner = o && is_managed_by(*o, endpoints::manager) ? o->meta.controller() : nullptr;
    if (owner == nullptr || owner->uid != service.uid)
      o = nullptr;
    to.put_slice(name, c.shared_view<views::endpoint_slice>(of::endpoint_slices, o));
  }
  static void enter_own(endpoints::legacy_ledger& to, const cache&, const api::metadata&,
                        const std::string&) {
    to.doubt();
  }

  /// Adds what is known of the nodes of its pods. Suspicion is as the last tick saw it.
  void add_nodes(endpoints::observed& o) {
    if (!note_)
      note_ = suspects_->get();
    o.suspended = note_->suspended;
    std::set<std::string_view> done{""};
    for (const auto& p : o.pods) {
      if (!done.insert(p.node).second)
        continue;
      if (auto zone = zones_.find(p.node); zone != zones_.end())
        o.zones.emplace(p.node, zone->second);
      if (note_->nodes.contains(p.node) || cut_off_.contains(p.node))
        o.suspects.insert(p.node);
      if (note_->seen.contains(p.node))
        o.seen.insert(p.node);
    }
  }

  actions decide(endpoints::slice_ledgers& ledger, const cache&, endpoints::observed& o) {
    return ledger.plan(o, [&](endpoints::observed& with) { add_nodes(with); });
  }
  actions decide(endpoints::legacy_ledger& ledger, const cache& c, endpoints::observed& o) {
    if (!ledger.show(o, [&](endpoints::observed& with) { add_nodes(with); }))
      return {};
    const auto& meta = o.service.meta;
    o.legacy = c.view<views::endpoints>(of::endpoints, c.get(of::endpoints, meta.ns, meta.name));
    auto out = endpoints::plan_endpoints(o);
    ledger.planned(out);
    return out;
  }

  suspects_ptr suspects_;
  bool ipv6_; // the cluster's pods have it
  std::optional<suspects_note> note_;
  std::unordered_map<std::string, std::string> zones_; // of the nodes that have one
  std::set<std::string> cut_off_;                      // they count as suspect
  ledgers<Ledger> all_;
};

/// A write replaces the whole list of addresses, so changes gather after a long one: for `per_kib`
/// of each KiB beyond the first 8, and at most for `longest`.
template <class Ledger>
registration endpoint_controller(const std::string& name, const resource& writes,
                                 const dependencies& with, duration per_kib, duration longest) {
  using books = endpoint_books<Ledger>;
  auto own = std::make_shared<books>(with);
  registration out;
  out.name = name;
  out.component = name + "-controller";
  out.reads = {of::services, of::pods, of::nodes, writes};
  out.concerns = std::bind_front(&books::concerns, own);
  out.plan = std::bind_front(&books::plan, own);
  out.every = look_for_suspects;
  out.tick = [own](const cache& c, instant, keys& due) { own->tick(c, due); };
  out.pause = [=](const cache&, const std::string&, const actions& plan) {
    return std::min(longest, (static_cast<std::int64_t>(plan.bytes() >> 10) - 8) * per_kib);
  };
  return out;
}

} // namespace

registration endpoint_slice_controller(const dependencies& with) {
  return endpoint_controller<endpoints::slice_ledgers>("endpointslice", of::endpoint_slices, with,
                                                       1ms, 250ms);
}

registration endpoints_controller(const dependencies& with) {
  return endpoint_controller<endpoints::legacy_ledger>("endpoints", of::endpoints, with, 10ms, 2s);
}

registration endpoint_slice_mirroring_controller(const dependencies&) {
  registration out;
  out.name = "endpointslice-mirroring";
  out.component = "endpointslicemirroring-controller";
  out.reads = {of::services, of::endpoints, of::endpoint_slices};
  out.concerns = [](const cache&, const resource& of, const api::object_ptr& now,
                    const api::object_ptr& before, keys& due) {
    for (const auto& o : {now, before})
      if (o && of != of::endpoint_slices)
        due.insert(key_of(o->meta));
      else if (o && is_managed_by(*o, endpoints::mirror))
        if (auto at = o->meta.labels.find("kubernetes.io/service-name"); at != o->meta.labels.end())
          due.insert(key_of(o->meta.ns, at->second));
  };
  out.plan = [](const cache& c, const std::string& key, const moment& m) -> actions {
    auto [ns, name] = parts_of(key);
    auto service = c.shared_view<views::service>(of::services, c.get(of::services, ns, name));
    auto source = c.get(of::endpoints, ns, name);
    auto copies = c.owned(of::endpoint_slices, ns, source ? source->meta.uid : "");
    if (copies.empty() && (!service || !service->selector.empty()))
      return {}; // nothing to mirror, and nothing to remove
    endpoints::observed_by_hand o{.seed = m.seed,
                                  .service = service ? std::optional{*service} : std::nullopt,
                                  .endpoints = c.view<views::endpoints>(of::endpoints, source)};
    if (o.endpoints)
      for (const auto& s : copies)
        if (is_managed_by(*s, endpoints::mirror))
          if (auto slice = c.view<views::endpoint_slice>(of::endpoint_slices, s))
            o.slices.push_back(std::move(*slice));
    return endpoints::plan_mirror(o);
  };
  return out;
}

} // namespace troupe::control
