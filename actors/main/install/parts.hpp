// The master and the node of this machine: where they keep their data, and their processes.
#pragma once

#include "actors/main/join/token.hpp"
#include "config/settings/master.hpp"
#include "config/settings/node.hpp"
#include "runtime/host/files.hpp"

#include <string>
#include <sys/types.h>
#include <vector>

namespace troupe::install {

using join::role;

inline constexpr auto data_root = "/var/lib/troupe";
inline constexpr auto log_root = "/var/log/troupe"; // of `troupe run`
inline constexpr auto run_root = "/run/troupe";
inline constexpr auto pod_logs = "/var/log/pods";
inline constexpr auto kubelet_link = "/var/lib/kubelet"; // for CSI drivers and device plugins

/// A master or a node, by its data directory.
struct part {
  role is = role::node;
  std::string dir; // absolute

  [[nodiscard]] std::string word() const { return std::string{join::text_of(is)}; }
  [[nodiscard]] bool has(const std::string& name) const;
  [[nodiscard]] bool is_member() const { return has("config.yaml"); }
};

/// The one in data_root, which need not be there.
part installed(role r);
/// Those in data_root that belong to a cluster; the master first.
std::vector<part> installed_members();

/// What a command without --data-dir works on: `usual` if a cluster is there, else this machine's
/// master, else its node, else `usual`.
std::string nearest_data_dir(const std::string& usual);
/// For a command that found no cluster in that `dir`: why not. Empty: nothing to add.
std::string hint_for(const std::string& dir);

/// Fails with forbidden unless this is root. `deed`: "reset this machine".
result<void> need_root(const std::string& deed);
/// Held by the one command that changes this machine; conflict while another has it.
result<runtime::descriptor> lock_machine();

/// Where this machine reaches a server of its own that is bound to that address.
std::string local_host(const std::string& bind_address);

struct running {
  pid_t pid = 0;
  pid_t parent = 0;
  std::vector<std::string> command;
};
/// The processes of this user that share this one's namespace of that kind ("net", "mnt").
std::vector<running> processes_beside(const std::string& kind);
/// Every `troupe master` or `troupe node` in this machine's network, however it was started.
std::vector<running> processes_of(role r);
/// Those of them that work in its directory.
std::vector<running> processes_of(const part& p);
/// TERM, and KILL after `grace`; returns when it has ended.
result<void> end_process(pid_t pid, duration grace);

} // namespace troupe::install
