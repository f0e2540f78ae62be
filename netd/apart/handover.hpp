// The node's end of a server that outlives the node's program (docs/adr/0041): its sockets, which
// one server hands to the next, and its process.
#pragma once

#include "config/base/result.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <sys/types.h>

namespace troupe::apart {

/// The descriptors that a server is started with.
enum handed : int {
  orders_fd = 3,
  udp_fd,
  tcp_fd,
  meeting_fd,     // listens: who connects gets these three, and may then send a byte to end it
  memory_fd,      // shared with the node; closed if there is none
  predecessor_fd, // connected to its meeting_fd; likewise
};

struct kind {
  const char* word;    // the only argument of the process: "node-dns"
  const char* process; // its name: "troupe-dns"
  const char* title;   // in messages: "the DNS server"
  const char* listens; // after "listen for": "DNS"
};

/// Its number is above those of `handed`, so that handing one over never overwrites another.
class owned_fd {
public:
  explicit owned_fd(int made = -1);
  owned_fd(owned_fd&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  owned_fd& operator=(owned_fd&& other) noexcept {
    std::swap(fd_, other.fd_);
    return *this;
  }
  ~owned_fd();
  int get() const { return fd_; }
  explicit operator bool() const { return fd_ >= 0; }

private:
  int fd_ = -1;
};

/// The node keeps them too, so clients wait in them while no server runs.
struct sockets {
  owned_fd udp{};
  owned_fd tcp{};
  owned_fd meeting{};
  std::uint16_t port() const;
};

struct place {
  std::string address;    // of either family
  std::uint16_t port = 0; // 0: the predecessor's, or any that is free
  bool routed = false;    // the address is this machine's by a route, and no interface has it
};

struct inheritance {
  sockets all;
  owned_fd predecessor; // none: no server was running
};
/// The sockets of the server at the path `meeting` if they are at that place, else new ones. Fails
/// with the system's reason when it cannot listen.
result<inheritance> take_over(const kind& of, const place& at, const std::string& meeting);

struct child {
  pid_t pid = 0;
  owned_fd orders{}; // a read or write fails after 10 s
};
/// Starts this program as that server, in a session of its own.
result<child> spawn(const kind& of, const sockets& with, const owned_fd& memory,
                    const owned_fd& predecessor);
/// False: it has ended, or it hangs.
bool send_order(const owned_fd& to, std::string_view bytes);

/// Ends the server that is at `meeting`, waits for that, and removes the file. None is no failure.
result<void> stop(const kind& of, const std::string& meeting);

} // namespace troupe::apart
