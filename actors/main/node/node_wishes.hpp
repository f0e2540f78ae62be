// A node's settings in the kubelet's terms.
#pragma once

#include "actors/kubelet/kubelet.hpp"
#include "actors/kubelet/relief/closing.hpp"
#include "actors/kubelet/statics/keeper.hpp"
#include "config/settings/node.hpp"

namespace troupe::program {

struct node_wishes {
  kubelet::settings values; // without handles, drivers and facts
  kubelet::relief::stages shutdown;
  kubelet::statics::url_source manifests;
};

/// Fails with the setting that is wrong. Starts nothing.
result<node_wishes> wishes_of(const settings::node& with);

} // namespace troupe::program
