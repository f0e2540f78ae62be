// What a master tells the checks of other masters and of nodes about itself.
#pragma once

#include "actors/kernel/inspect.hpp"
#include "actors/kernel/protocol.hpp"

#include <caf/typed_actor.hpp>

#include <string>

namespace troupe::checkup {

struct get_profile {};
struct profile {
  std::string settings; // as settings::shared_with_nodes writes them
  std::int64_t now = 0; // by its clock, nanoseconds since 1970
};
template <class F> auto inspect(F& f, get_profile&) {
  return f(caf::meta::type_name("checkup.get_profile"));
}
template <class F> auto inspect(F& f, profile& m) {
  return f(caf::meta::type_name("checkup.profile"), m.settings, m.now);
}

inline constexpr auto profile_portal = "profile";
using profile_actor = caf::typed_actor<proto::ask<get_profile, profile>>;

} // namespace troupe::checkup
