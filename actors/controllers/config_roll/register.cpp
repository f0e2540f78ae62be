#include "actors/controllers/config_roll/plan.hpp"
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/workload/observe.hpp"

#include <array>

namespace troupe::config_roll {
namespace {

constexpr std::array users{&workload::deployments, &workload::stateful_sets,
                           &workload::daemon_sets};

/// Keys are "plural/namespace/name".
void add_if_asking(const control::resource& of, const api::metadata& user, control::keys& due) {
  if (asks(user))
    due.insert(of.plural + '/' + control::key_of(user));
}

void concerns(const control::cache& c, const control::resource& of, const api::object_ptr& now,
              const api::object_ptr&, control::keys& due) {
  if (!now)
    return;
  if (of != config_maps.of && of != secrets.of)
    return add_if_asking(of, now->meta, due);
  if (!c.complete())
    return; // all that ask are due anyway
  for (const auto* what : users)
    for (const auto& user : c.in(what->of, now->meta.ns))
      add_if_asking(what->of, user->meta, due);
}

control::actions plan_for(const control::cache& c, const workload::kind& what, const view& user) {
  observed o{.what = what, .user = user, .sources = {}};
  auto add = [&](const workload::kind& of, const std::set<std::string>& names) {
    for (const auto& name : names)
      if (auto found = workload::view_at<source>(c, of, control::key_of(user.meta.ns, name)))
        o.sources.push_back(std::move(found));
  };
  add(config_maps, user.config_maps);
  add(secrets, user.secrets);
  return plan(o);
}

} // namespace
} // namespace troupe::config_roll

namespace troupe::control {

registration config_roll_controller(const dependencies&) {
  registration out;
  out.name = "config-roll";
  out.component = "config-roll-controller";
  out.reads = {config_roll::config_maps.of, config_roll::secrets.of};
  for (const auto* what : config_roll::users)
    out.reads.push_back(what->of);
  out.concerns = config_roll::concerns;
  out.plan = [](const cache& c, const std::string& key, const moment&) -> actions {
    auto [plural, rest] = parts_of(key);
    for (const auto* what : config_roll::users)
      if (what->of.plural == plural)
        if (auto user = workload::view_at<config_roll::view>(c, *what, rest))
          return config_roll::plan_for(c, *what, *user);
    return {};
  };
  out.subject = [](const std::string& key) -> target {
    auto [plural, rest] = parts_of(key);
    auto [ns, name] = parts_of(rest);
    return {{"apps", "v1", plural}, ns, name};
  };
  return out;
}

} // namespace troupe::control
