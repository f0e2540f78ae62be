// Which addresses a client may give a Service. (docs/adr/0036)
#pragma once

#include "actors/api/pipeline/context.hpp"
#include "config/api/cluster_addresses.hpp"

namespace troupe::pipeline {

api::cluster_addresses cluster_addresses_of(const settings& set);

/// Judges a Service that claims more addresses, or more ports at them, than `old` (null: it is
/// new); one that claims no more always passes. Keeps the condition api::addresses_trusted in
/// `tree`. Fails with forbidden when an address is somebody else's and the client is no
/// administrator.
result<void> guard_addresses(const context& c, json& tree, const json* old);

} // namespace troupe::pipeline
