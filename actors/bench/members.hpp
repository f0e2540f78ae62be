// The servers that are measured: three fresh members of one system, started as children of this
// process on 127.0.0.1, with TLS, in a directory of their own; ended and removed with their object,
// and by the kernel if this process dies.
#pragma once

#include "actors/bench/patience.hpp"
#include "config/pki/cluster.hpp"
#include "config/pki/tls.hpp"
#include "runtime/host/process.hpp"

#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

namespace troupe::bench {

/// A directory that is removed with what is in it.
class scratch {
public:
  /// Makes it; fails when it is there.
  static result<scratch> make(const std::filesystem::path& at);
  scratch(scratch&& other) noexcept : at_(std::exchange(other.at_, {})) {}
  scratch& operator=(scratch&& other) noexcept {
    std::swap(at_, other.at_);
    return *this;
  }
  ~scratch();
  const std::filesystem::path& path() const { return at_; }

private:
  explicit scratch(std::filesystem::path at) : at_(std::move(at)) {}
  std::filesystem::path at_;
};

struct member {
  std::string name;
  std::uint16_t client_port = 0; // troupe: the API; etcd: its gRPC
  std::uint16_t peer_port = 0;   // troupe: links; etcd: its peers
};

/// Whom the servers trust: Troupe's as a master, etcd's as anybody of the authority.
struct caller {
  std::string name; // under which it links to the masters: it dials all of them
  pki::credential own;
};

/// Started; whether they answer yet is for the caller to find out.
struct members {
  std::string system; // "troupe", "etcd", "kubernetes"
  std::vector<member> all;
  std::vector<runtime::process> processes;        // in the order of `all`
  std::vector<std::vector<std::string>> commands; // that started them
  std::string directory;
  std::string ca_pem;
  caller client;
  caller reader; // another: what it gets, and how long it chews on that, is not in the client's way

  std::vector<pid_t> pids() const;
  /// Starts one more.
  result<void> add(const member& one, std::vector<std::string> command);
  /// Fails with the end of its log when one has ended.
  result<void> check_running();
  /// Kills one (-9), waits for its end and starts it anew: the moment before that start.
  result<std::chrono::steady_clock::time_point> restart(std::size_t which);
};

/// The names of the members of master N end with "-N", from 1.
struct control_plane {
  members common;
  pki::credential admin;                // of the API
  std::vector<std::uint16_t> api_ports; // of each master
};

/// With `objects_only`, a Node that no kubelet speaks for stays Ready, and gets no subnet.
enum class node_kind : std::uint8_t { real, objects_only };

/// `program`: path of `troupe`. `directory` exists.
result<control_plane> start_troupe(const std::string& program, const std::string& directory,
                                   instant now, node_kind nodes = node_kind::real);
/// Its authority is in `directory`/pki/ca.crt. Without `program` it needs `etcd` in the PATH.
result<members> start_etcd(const std::string& directory, instant now,
                           const std::string& program = {});

/// The path of a program in the first of `folders` (parted by ':') that has it; empty: none has.
std::string find_program(const std::string& name, const std::string& folders);
/// The folders of the PATH.
std::string program_folders();

/// https://127.0.0.1:PORT
std::string local_url(std::uint16_t port);
/// One more, on free ports.
result<member> plan_member(const std::string& name);
/// What starts an etcd that was added to the others.
std::vector<std::string> etcd_newcomer(const members& to, const member& one,
                                       const std::string& directory);

/// To their clients' ports, as `who`.
result<pki::tls_context> tls_to(const members& servers, const pki::credential& who);

} // namespace troupe::bench
