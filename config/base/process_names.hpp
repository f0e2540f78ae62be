// What a process is called. A master is called by its name, and so is a node, unless a master has
// that name too: then the node's process is NAME_node. Its Node is NAME in any case.
#pragma once

#include <string>
#include <string_view>

namespace troupe {

inline constexpr std::string_view node_process_suffix = "_node"; // no name has an underscore

inline std::string process_of_node(std::string_view node, bool is_also_master) {
  return std::string{node}.append(is_also_master ? node_process_suffix : "");
}

/// The name of the master or Node that this process is.
inline std::string member_of_process(std::string_view process) {
  if (process.ends_with(node_process_suffix))
    process.remove_suffix(node_process_suffix.size());
  return std::string{process};
}

} // namespace troupe
