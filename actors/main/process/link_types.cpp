#include "actors/main/process/link_types.hpp"

#include "actors/checkup/profile.hpp"
#include "actors/client/types.hpp"
#include "actors/controllers/endpoint_sync/confirmer.hpp"
#include "actors/controllers/node_health/watcher.hpp"
#include "actors/debug/agent.hpp"
#include "actors/main/master/masters.hpp"
#include "actors/main/master/renewal/renewer.hpp"
#include "actors/main/process/trace_reader.hpp"
#include "actors/storage/peer.hpp"

namespace troupe::program {

kernel::message_types link_types() {
  kernel::message_types out;
  storage::register_types(out);
  client::register_types(out);
  node_health::register_types(out);
  endpoint_sync::register_types(out);
  debug::register_types(out);
  register_masters_types(out);
  renewal::register_renewal_types(out);
  register_trace_types(out);
  out.add<checkup::get_profile>("checkup.get_profile");
  out.add<checkup::profile>("checkup.profile");
  return out;
}

} // namespace troupe::program
