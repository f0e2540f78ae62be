// The body of a real master or node.
#pragma once

#include "actors/chaos/agent/body.hpp"
#include "actors/chaos/agent/seams.hpp"

namespace troupe::chaos {

struct host_facts {
  kernel::role role = kernel::role::node;
  std::string data_dir;
  chaos::seams seams;
  std::uint16_t api_port = 0; // 0: it serves no API
  /// Makes a master's log write and sync something. Null: it has no log.
  std::function<void()> write_log{};
  std::string runtime_socket{}; // of a node's containerd; empty: it has none
  std::string pods_cgroup{};    // all of that one's containers are below it
  std::string pods_bridge{};    // empty: the pods' network is not Troupe's
};

std::shared_ptr<body> make_host_body(host_facts of);

/// At the start of a process: waits while a fault keeps it down, for longest_fault at most. The
/// note that says so counts in the time since the boot; a reboot or its removal ends the wait.
void wait_while_down(const std::string& data_dir);

} // namespace troupe::chaos
