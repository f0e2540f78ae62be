// How a master asks a node for its figures: portal "usage". The messages are the API's own, which
// programs of every version can read: any call is answered with the report (resources.hpp).
#pragma once

#include "actors/client/protocol.hpp"

namespace troupe::usage {

inline constexpr auto portal_name = "usage";
using reporter_actor = caf::typed_actor<proto::ask<client::call, client::called>>;

} // namespace troupe::usage
