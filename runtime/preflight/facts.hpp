// What Troupe needs of a machine, and what was seen on it.
#pragma once

#include "config/base/clock.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace troupe::preflight {

/// A TCP port that a process will listen on.
struct listener {
  std::string setting; // the one that names the port
  std::string address; // IPv4 or IPv6, in digits
  std::uint16_t port = 0;
  int error = 0; // in `facts`: the errno of binding it
};

struct needs {
  bool store = false;       // a master keeps its log in data_dir
  bool containers = false;  // a node runs real ones
  bool pod_network = false; // and routes their packets
  bool fail_swap_on = true;
  bool manage_firewall = false;
  std::string data_dir; // absolute; need not be there yet
  std::vector<listener> listeners;
  std::string runtime_socket;           // path; empty: the node starts a containerd of its own
  std::string oci_runtime;              // of that containerd
  std::vector<std::string> cni_folders; // of that containerd: see runtime::cni_folder
};

enum class file_system : std::uint8_t { local, memory, network, overlay };

/// Of the data directory, or of the nearest directory above it that exists.
struct disk_facts {
  int error = 0; // the errno of writing there
  file_system kind = file_system::local;
  std::uint64_t bytes = 0;
  std::uint64_t free_bytes = 0;
  std::uint64_t inodes = 0; // 0: it has no fixed number
  std::uint64_t free_inodes = 0;
  bool node_pressure = false;   // too little of either is free for the node's evictionHard
  std::optional<duration> sync; // median of a small write with fdatasync; none: not measured
  bool noexec = false;
};

struct facts {
  bool root = false;
  std::vector<std::string> missing_programs;
  std::string containerd;      // what `containerd --version` prints; empty: not asked
  bool runtime_socket = false; // a socket is at that path
  std::string swaps;           // the text of /proc/swaps
  std::string selinux;         // that of /sys/fs/selinux/enforce; empty: there is none
  /// What `nft list chains` prints; none: it failed.
  std::optional<std::string> nft_chains;
  /// What `iptables-legacy-save` prints; empty: there is no such table; none: it failed.
  std::optional<std::string> legacy_rules;
  std::vector<listener> listeners;
  bool forwards = false;           // net.ipv4.ip_forward
  bool sysctls_read_only = false;  // for root too
  bool bridge_filter = false;      // br_netfilter is loaded, or can be
  bool unified_cgroups = false;    // version 2 alone
  bool cgroups_read_only = false;  // for root too
  std::string controllers;         // of the version in use, with spaces between
  std::string controllers_beside;  // of a version 2 tree that is mounted beside version 1
  instant now;                     // by the machine's clock
  bool clock_synchronized = false; // as the kernel was told by a time service
  disk_facts disk;
  bool lacks_iptables = false;
  std::optional<long> inotify_instances; // fs.inotify.max_user_instances
};

} // namespace troupe::preflight
