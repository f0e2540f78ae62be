#include "actors/controllers/registrations.hpp"
#include "actors/controllers/service_addresses/plan.hpp"
#include "config/api/peek.hpp"
#include "config/api/views/reader.hpp"
#include "config/settings/families.hpp"
#include "config/settings/master.hpp"

namespace troupe::control {
namespace {

using namespace service_addresses;

constexpr const char* range_key = "kubernetes"; // the other keys are addresses

/// Which Service has an address.
using holders = std::map<std::string, std::string>; // by address: "namespace/name"

void note_service(holders& all, const api::object_ptr& now, const api::object_ptr& before,
                  keys& due) {
  if (before)
    for (const auto& ip : addresses_of(*before))
      if (auto at = all.find(ip); at != all.end() && at->second == key_of(before->meta)) {
        all.erase(at);
        due.insert(ip);
      }
  if (now)
    for (const auto& ip : addresses_of(*now)) {
      all.insert_or_assign(ip, key_of(now->meta));
      due.insert(ip);
    }
}

std::string parent_of(const api::object& address) {
  return api::peek_text(*address.body, {"spec", "parentRef", "namespace"}) + "/"
         + api::peek_text(*address.body, {"spec", "parentRef", "name"});
}

} // namespace

registration service_addresses_controller(const dependencies& with) {
  registration out;
  out.name = "service-addresses";
  out.component = "service-cidr-controller";
  out.reads = {of::services, addresses, ranges};
  auto all = std::make_shared<holders>();
  out.concerns = [all](const cache&, const resource& of, const api::object_ptr& now,
                       const api::object_ptr& before, keys& due) {
    if (of == of::services)
      note_service(*all, now, before, due);
    else
      due.insert((now ? now : before)->meta.name);
  };
  out.every = 1min; // and at once: the range is made though nothing speaks of it
  out.tick = [](const cache&, instant, keys& due) { due.insert(range_key); };
  out.plan = [all, cidrs = settings::service_ranges(with.settings->net)](
               const cache& c, const std::string& key, const moment& m) -> actions {
    if (key == range_key) {
      range_observed o{.now = m.now, .cidrs = cidrs};
      if (auto range = c.get(ranges, "", key)) {
        o.object = range->meta;
        if (auto root = views::reader::of(*range))
          o.listed = (*root)["spec"]["cidrs"].texts();
        o.ready = api::peek_raw(*range->body, {"status", "conditions"}).value_or("[]") != "[]";
      }
      return plan_range(o);
    }
    observed o{.ip = key};
    if (auto object = c.get(addresses, "", key)) {
      o.object = object->meta;
      o.parent = parent_of(*object);
    }
    if (auto holder = all->find(key); holder != all->end()) {
      auto [ns, name] = parts_of(holder->second);
      if (auto service = c.get(of::services, ns, name))
        o.service = service->meta;
    }
    return service_addresses::plan(o);
  };
  return out;
}

} // namespace troupe::control
