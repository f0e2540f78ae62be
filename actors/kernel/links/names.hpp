// A master and a node may have the same name. Links tell them apart by their role, people by the
// names of their processes (config/base/process_names.hpp).
#pragma once

#include "actors/kernel/links/links.hpp"
#include "config/base/process_names.hpp"

#include <functional>
#include <map>

namespace troupe::kernel {

/// What `import` and `hang_up` call a peer: a master NAME, a node always NAME_node.
inline std::string link_name(const identity& who) {
  return process_of_node(member_of_process(who.name), who.role == role::node);
}

/// Whether the cluster has a master of that name now. Thread-safe. Null: it has none.
using master_test = std::function<bool(const std::string& name)>;

inline std::string process_name(const identity& who, const master_test& is_master) {
  return process_of_node(who.name, who.role == role::node && is_master && is_master(who.name));
}

/// The peers by the names of their processes. A node hides a removed master of its name.
inline std::map<std::string, link_status> by_process(const links& of,
                                                     const master_test& is_master) {
  std::map<std::string, link_status> out;
  for (const auto& link : of.status())
    if (auto [at, fresh] = out.try_emplace(process_name(link.peer, is_master), link);
        !fresh && link.peer.role == role::node)
      at->second = link;
  return out;
}

/// The link_name of the peer whose process is called so, or of this master.
inline std::string link_name_of(const links& of, const master_test& is_master,
                                const std::string& process) {
  auto all = by_process(of, is_master);
  auto found = all.find(process);
  return found == all.end() ? process : link_name(found->second.peer);
}

} // namespace troupe::kernel
