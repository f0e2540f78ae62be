// The DNS server as a process of its own, `troupe node-dns`. Like the pods that ask it, it outlives
// the node's program, with the names that it knew last.
//
// Each start of the node starts a new one, of its own version. That gets the sockets of the old
// one, which answers until the new one knows all names: no query is lost between them.
#pragma once

#include "netd/dns/server.hpp"

namespace troupe::dns {

/// The only argument of that process, for which the program calls `run_apart`.
inline constexpr std::string_view apart_word = "node-dns";
int run_apart();

/// The node's end. Every call may come from any thread, and none waits for the server.
class server_apart {
public:
  /// `meeting`: the path of the socket at which a server hands over to its successor; a server
  /// without a node ends when that file is gone. Fails with the system's reason when it cannot
  /// listen.
  static result<std::shared_ptr<server_apart>> start(const server_options& with,
                                                     const std::string& meeting);
  /// Leaves the server running.
  virtual ~server_apart() = default;

  virtual std::uint16_t port() const = 0;
  virtual void apply(changes<service> news) = 0;
  virtual void apply(changes<slice> news) = 0;
  virtual void forward(name domain, std::vector<upstream> to) = 0;
  /// Its counters in Prometheus' text format, under CoreDNS' names.
  virtual std::string metrics() const = 0;
  /// Starts the server again if it has ended. True: it did, and the server needs all Services and
  /// slices again; meanwhile queries wait.
  virtual result<bool> revive() = 0;
};

/// Ends the server that is at `meeting`, waits for that, and removes the file. None is no failure.
result<void> stop_apart(const std::string& meeting);

} // namespace troupe::dns
