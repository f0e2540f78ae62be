// A webhook that is down does not stand in the way of its own server.
#pragma once

#include "actors/api/webhooks/hook.hpp"

namespace troupe::webhooks {

/// Whether the request writes a part of the webhook's server: its Service, the endpoints of that,
/// a pod that it selects, a workload that makes such pods, or what those need to start
/// (docs/adr/0027).
bool repairs(const hook& h, const pipeline::admission& a);

} // namespace troupe::webhooks
