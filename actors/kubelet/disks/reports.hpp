// What a node tells the API of its volumes and drivers, as requests.
#pragma once

#include "config/api/request.hpp"
#include "config/api/views/storage.hpp"
#include "runtime/disks/driver.hpp"

namespace troupe::kubelet::mounting {

api::request in_use_report(const std::string& node, const std::set<std::string>& names);

/// A directory is there: from now on it is never made anew.
api::request made_report(const std::string& node, const std::string& volume,
                         const std::string& path);
/// Whether a directory of this node is to be deleted with its data.
bool is_doomed(const views::volume& v, const std::string& node);
api::request removed_report(const views::volume& v);

/// Whether its driver's resizer waits for the node.
bool awaits_growth(const api::object& claim);
/// That a claim has this size now.
api::request grown_report(const std::string& node, const api::object& claim,
                          const std::string& size);
/// That it has not, as the condition NodeResizeError; nothing where the claim says so already.
std::optional<api::request> not_grown_report(const std::string& node, const api::object& claim,
                                             const std::string& why, instant now);

/// The drivers' ids and topology on the Node, and its CSINode; in this order. `listed`: the CSINode
/// as it is, null if there is none. Empty: all is told.
std::vector<api::request> plugin_reports(const api::object& node, const api::object* listed,
                                         const std::vector<csi::plugin>& all);

} // namespace troupe::kubelet::mounting
