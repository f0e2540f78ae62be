#include "actors/controllers/event_ttl/ender.hpp"
#include "actors/controllers/registrations.hpp"
#include "config/settings/master.hpp"

namespace troupe::control {

registration event_ttl_controller(const dependencies& with) {
  event_ttl::ender_settings ends{.ttl = with.settings->event_ttl,
                                 .most = with.settings->max_events,
                                 .api = with.api,
                                 .user = with.user};
  registration out;
  out.name = "event-ttl";
  out.actor = [ends](const kernel::place& at) { return event_ttl::spawn_ender(at, ends); };
  return out;
}

} // namespace troupe::control
