#include "actors/controllers/registrations.hpp"
#include "actors/controllers/volume_protection/plan.hpp"
#include "actors/controllers/volumes/users.hpp"

namespace troupe::control {

/// Keys are "namespace/claim" and "/volume".
registration volume_protection_controller(const dependencies& with) {
  using volume_protection::claims;
  using volume_protection::volumes;
  registration out;
  out.name = "volume-protection";
  out.component = "volume-protection-controller";
  out.reads = {claims, volumes, of::pods};
  auto users = std::make_shared<persistent::claim_users>();
  out.concerns = [users](const cache&, const resource& of, const api::object_ptr& now,
                         const api::object_ptr& before, keys& due) {
    if (of == of::pods)
      due.merge(users->change(now, before));
    else
      due.insert(key_of((now ? now : before)->meta));
  };
  auto of_claims = with.chosen.runs("persistentvolumeclaim-protection");
  auto of_volumes = with.chosen.runs("persistentvolume-protection");
  out.plan = [=](const cache& c, const std::string& key, const moment&) -> actions {
    auto slash = key.find('/');
    auto ns = key.substr(0, slash);
    auto name = key.substr(slash + 1);
    const auto& of = ns.empty() ? volumes : claims;
    auto o = c.get(of, ns, name);
    if (!o || !o->meta.deleted || !(ns.empty() ? of_volumes : of_claims))
      return {};
    auto used = ns.empty() ? volume_protection::is_bound(*o) : !users->of(key).empty();
    return volume_protection::plan({.of = of, .meta = o->meta, .used = used});
  };
  return out;
}

} // namespace troupe::control
