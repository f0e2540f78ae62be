// A watch of another server as one call (docs/adr/0028).
#pragma once

#include "actors/api/outbound/clients.hpp"

namespace troupe::aggregation {

/// Collects the answer to `what` until it ends, is cancelled or has 3 MiB; its last line may be cut
/// off. From any thread, `begun` is called at the end of the first line and `then` once, also after
/// a cancel. `within` is for the head.
http::ongoing collect_burst(outbound::clients& by, const outbound::route& where, http::request what,
                            duration within, std::function<void()> begun, http::client::done then);

} // namespace troupe::aggregation
