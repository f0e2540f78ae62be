// The server's process: follows the node's orders, and hands over to its successor.
#include "netd/dns/apart.hpp"
#include "netd/dns/orders.hpp"

#include <cstring>
#include <fcntl.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

namespace troupe::dns {
namespace {

using steady = std::chrono::steady_clock;

/// Queries wait so long for the names, if nobody else answers them: less than resolvers do.
constexpr duration names_patience = 3s;
constexpr int orphan_milliseconds = 10'000;

bool read_fully(void* into, std::size_t size) {
  auto* at = static_cast<char*>(into);
  for (ssize_t got = 0; size > 0; at += got, size -= static_cast<std::size_t>(got))
    if (got = TEMP_FAILURE_RETRY(read(orders_fd, at, size)); got <= 0)
      return false;
  return true;
}

/// Nothing: the node has ended.
std::optional<order> next_order() {
  std::uint64_t length = 0;
  if (!read_fully(&length, sizeof length))
    return std::nullopt;
  std::string bytes(length, '\0');
  return read_fully(bytes.data(), length) ? std::optional{unpacked(bytes)} : std::nullopt;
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
  server_process(server& serves, std::string meeting, bool succeeds)
      : serves_(serves), meeting_(std::move(meeting)) {
    waits_ = {{orders_fd, POLLIN, 0}, {succeeds ? predecessor_fd : -1, POLLIN, 0}, {-1, POLLIN, 0}};
  }

  void run() {
    const auto began = steady::now();
    for (;;) {
      const auto has_node = waits_[node].fd >= 0;
      const auto alone = waits_[predecessor].fd < 0;
      const auto complete = services_ && slices_;
      if (!has_node && (!complete || access(meeting_.c_str(), F_OK) != 0))
        return;
      if (!begun_ && (complete || (alone && steady::now() - began >= names_patience)))
        begin();
      const auto limit = !has_node ? orphan_milliseconds : !begun_ && alone ? 100 : -1;
      if (poll(waits_.data(), waits_.size(), limit) > 0 && !react())
        return;
    }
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

  void follow(order what) {
    if (auto* services = std::get_if<changes<service>>(&what)) {
      services_ = services_ || services->whole;
      serves_.apply(std::move(*services));
    } else if (auto* slices = std::get_if<changes<slice>>(&what)) {
      slices_ = slices_ || slices->whole;
      serves_.apply(std::move(*slices));
    } else if (auto* others = std::get_if<forwarding>(&what)) {
      serves_.forward(std::move(others->domain), std::move(others->to));
    }
  }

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
        follow(std::move(*what));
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

  server& serves_;
  std::string meeting_;
  std::vector<pollfd> waits_;
  bool services_ = false; // were told whole
  bool slices_ = false;
  bool begun_ = false;
};

} // namespace

int run_apart() {
  prctl(PR_SET_NAME, "troupe-dns");
  const auto succeeds = fcntl(predecessor_fd, F_GETFD) >= 0;
  auto* counted =
    mmap(nullptr, sizeof(counters), PROT_READ | PROT_WRITE, MAP_SHARED, counters_fd, 0);
  auto first = counted == MAP_FAILED ? std::nullopt : next_order();
  auto* given = first ? std::get_if<commission>(&*first) : nullptr;
  if (given == nullptr)
    return 2; // no node has started it
  auto serves = server::make(given->options, udp_fd, tcp_fd, *static_cast<counters*>(counted));
  if (!serves)
    return 1;
  server_process{**serves, given->meeting, succeeds}.run();
  (*serves)->finish();
  return 0;
}

} // namespace troupe::dns
