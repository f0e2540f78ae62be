#include "netd/apart/process.hpp"

#include <array>
#include <chrono>
#include <cstring>
#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>
#include <vector>

namespace troupe::apart {
namespace {

using steady = std::chrono::steady_clock;

/// Clients wait so long for a complete server, if no other answers: less than DNS resolvers do.
constexpr std::chrono::seconds orders_patience{3};
constexpr int orphan_milliseconds = 10'000;

bool read_fully(void* into, std::size_t size) {
  auto* at = static_cast<char*>(into);
  for (ssize_t got = 0; size > 0; at += got, size -= static_cast<std::size_t>(got))
    if (got = TEMP_FAILURE_RETRY(read(orders_fd, at, size)); got <= 0)
      return false;
  return true;
}

void send_sockets(int to) {
  const std::array<int, 3> sockets{udp_fd, tcp_fd, meeting_fd};
  char version = 1;
  iovec text{&version, 1};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof sockets)> room{};
  msghdr letter{};
  letter.msg_iov = &text;
  letter.msg_iovlen = 1;
  letter.msg_control = room.data();
  letter.msg_controllen = room.size();
  auto* rights = CMSG_FIRSTHDR(&letter);
  rights->cmsg_len = CMSG_LEN(sizeof sockets);
  rights->cmsg_level = SOL_SOCKET;
  rights->cmsg_type = SCM_RIGHTS;
  std::memcpy(CMSG_DATA(rights), sockets.data(), sizeof sockets);
  sendmsg(to, &letter, MSG_NOSIGNAL);
}

class server_process {
public:
  server_process(duty& serves, std::string meeting, bool succeeds)
      : serves_(serves), meeting_(std::move(meeting)) {
    waits_ = {{orders_fd, POLLIN, 0}, {succeeds ? predecessor_fd : -1, POLLIN, 0}, {-1, POLLIN, 0}};
  }

  void run() {
    const auto began = steady::now();
    for (;;) {
      const auto has_node = waits_[node].fd >= 0;
      const auto alone = waits_[predecessor].fd < 0;
      const auto complete = serves_.is_complete();
      if (!has_node && (!complete || access(meeting_.c_str(), F_OK) != 0))
        return;
      if (!begun_ && (complete || (alone && steady::now() - began >= orders_patience)))
        begin();
      const auto limit = !has_node ? orphan_milliseconds : !begun_ && alone ? 100 : -1;
      if (poll(waits_.data(), waits_.size(), limit) > 0 && !react())
        return;
    }
  }

  void leave() {
    for (auto i = std::size_t{successors}; i < waits_.size(); ++i)
      hang_up(waits_[i]);
    close(meeting_fd);
  }

private:
  enum : std::size_t { node, predecessor, callers, successors };

  void begin() {
    begun_ = true;
    serves_.begin();
    send(waits_[predecessor].fd, "", 1, MSG_NOSIGNAL);
    hang_up(waits_[predecessor]);
    waits_[callers].fd = meeting_fd;
  }

  static void hang_up(pollfd& one) { close(std::exchange(one.fd, -1)); }

  /// False: it is to end.
  bool react() {
    for (auto i = waits_.size(); i-- > successors;) {
      if (waits_[i].revents == 0)
        continue;
      if (char end = 0; read(waits_[i].fd, &end, 1) == 1)
        return false;
      close(waits_[i].fd); // it did not get that far
      waits_.erase(waits_.begin() + static_cast<long>(i));
    }
    if (waits_[node].revents != 0) {
      if (auto what = next_order())
        serves_.follow(*what);
      else
        hang_up(waits_[node]);
    }
    if (waits_[predecessor].revents != 0)
      hang_up(waits_[predecessor]);
    if (waits_[callers].revents != 0)
      if (auto caller = accept(meeting_fd, nullptr, nullptr); caller >= 0) {
        send_sockets(caller);
        waits_.push_back({caller, POLLIN, 0});
      }
    return true;
  }

  duty& serves_;
  std::string meeting_;
  std::vector<pollfd> waits_;
  bool begun_ = false;
};

} // namespace

bool enter(const kind& as) {
  prctl(PR_SET_NAME, as.process);
  return fcntl(predecessor_fd, F_GETFD) >= 0;
}

std::optional<std::string> next_order() {
  std::uint64_t length = 0;
  if (!read_fully(&length, sizeof length))
    return std::nullopt;
  std::string bytes(length, '\0');
  return read_fully(bytes.data(), length) ? std::optional{std::move(bytes)} : std::nullopt;
}

bool serve(duty& what, const std::string& meeting, bool succeeds) {
  server_process process{what, meeting, succeeds};
  process.run();
  what.end();
  if (access(meeting.c_str(), F_OK) != 0)
    return false; // `stop` waits for the process's end
  process.leave();
  return true;
}

} // namespace troupe::apart
