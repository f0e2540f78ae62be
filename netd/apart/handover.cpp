#include "netd/apart/handover.hpp"

#include "config/base/ip_range.hpp"

#include <arpa/inet.h>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <spawn.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

namespace troupe::apart {
namespace {

constexpr int queue_bytes = 1 << 20; // of datagrams, as far as the system allows

void limit_waits(const owned_fd& socket) {
  constexpr timeval answer_time{.tv_sec = 10, .tv_usec = 0};
  for (int option : {SO_RCVTIMEO, SO_SNDTIMEO})
    setsockopt(socket.get(), SOL_SOCKET, option, &answer_time, sizeof answer_time);
}

/// `how` is connect or bind. By its folder's descriptor, since the path may be too long.
owned_fd at_meeting(const std::filesystem::path& path,
                    int (*how)(int, const sockaddr*, socklen_t)) {
  const owned_fd folder{open(path.parent_path().c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)};
  sockaddr_un at{.sun_family = AF_UNIX, .sun_path = {}};
  ("/proc/self/fd/" + std::to_string(folder.get()) + '/' + path.filename().string())
    .copy(at.sun_path, sizeof at.sun_path - 1);
  owned_fd out{socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  fchmod(out.get(), 0600); // the file gets it
  limit_waits(out);
  if (how(out.get(), reinterpret_cast<sockaddr*>(&at), sizeof at) != 0)
    return owned_fd{};
  return out;
}

sockets receive_sockets(const owned_fd& from) {
  std::array<int, 3> got{};
  char version = 0;
  iovec text{&version, 1};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof got)> room{};
  msghdr letter{};
  letter.msg_iov = &text;
  letter.msg_iovlen = 1;
  letter.msg_control = room.data();
  letter.msg_controllen = room.size();
  if (TEMP_FAILURE_RETRY(recvmsg(from.get(), &letter, MSG_CMSG_CLOEXEC)) != 1)
    return {};
  auto* rights = CMSG_FIRSTHDR(&letter);
  if (rights == nullptr || rights->cmsg_len != CMSG_LEN(sizeof got))
    return {};
  std::memcpy(got.data(), CMSG_DATA(rights), sizeof got);
  return {owned_fd{got[0]}, owned_fd{got[1]}, owned_fd{got[2]}};
}

union socket_name {
  sockaddr_in6 v6;
  sockaddr_in v4; // has its family and port at the same offsets
  sockaddr any;
};

socket_name name_for(const std::string& address, std::uint16_t port) {
  socket_name out{};
  const bool v4 = family_of(address) == ip_family::v4;
  out.v6.sin6_family = v4 ? AF_INET : AF_INET6;
  out.v6.sin6_port = htons(port);
  inet_pton(out.v6.sin6_family, address.c_str(),
            v4 ? static_cast<void*>(&out.v4.sin_addr) : &out.v6.sin6_addr);
  return out;
}

socket_name bound_name(const owned_fd& socket) {
  socket_name out{};
  socklen_t size = sizeof out;
  getsockname(socket.get(), &out.any, &size);
  return out;
}

bool listen_once(const place& at, sockets& s) {
  const auto name = name_for(at.address, at.port);
  s.tcp = owned_fd{socket(name.v6.sin6_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
  s.udp = owned_fd{socket(name.v6.sin6_family, SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
  const int on = 1;
  setsockopt(s.tcp.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  for (int option : {SO_RCVBUF, SO_RCVBUFFORCE})
    setsockopt(s.udp.get(), SOL_SOCKET, option, &queue_bytes, sizeof queue_bytes);
  auto binds = [&](const owned_fd& socket, const socket_name& to) {
    if (at.routed)
      setsockopt(socket.get(), IPPROTO_IP, IP_FREEBIND, &on, sizeof on);
    return bind(socket.get(), &to.any, sizeof to) == 0;
  };
  return binds(s.tcp, name) && listen(s.tcp.get(), SOMAXCONN) == 0
         && binds(s.udp, bound_name(s.tcp));
}

/// Keeps the sockets that are there if they are at the right place.
result<void> listen_at(const kind& of, const place& at, sockets& s) {
  const auto has = bound_name(s.udp);
  const auto wanted = name_for(at.address, at.port == 0 ? s.port() : at.port);
  if (s.udp && std::memcmp(&has.any, &wanted.any, sizeof has) == 0)
    return {};
  for (int tries = at.port == 0 ? 16 : 1; tries > 0; --tries) // free for TCP may not be for UDP
    if (listen_once(at, s))
      return {};
  const int why = errno;
  return system_failure(
    std::string{"listen for "} + of.listens + " at " + with_port(at.address, at.port), why);
}

} // namespace

owned_fd::owned_fd(int made) {
  if (made < 0)
    return;
  fd_ = fcntl(made, F_DUPFD_CLOEXEC, predecessor_fd + 1);
  close(made);
}

owned_fd::~owned_fd() {
  if (fd_ >= 0)
    close(fd_);
}

std::uint16_t sockets::port() const { return ntohs(bound_name(udp).v6.sin6_port); }

result<inheritance> take_over(const kind& of, const place& at, const std::string& meeting) {
  auto predecessor = at_meeting(meeting, connect);
  auto s = receive_sockets(predecessor);
  CHECK_RETURN(listen_at(of, at, s));
  if (!s.meeting) {
    predecessor = owned_fd{};
    unlink(meeting.c_str());
    s.meeting = at_meeting(meeting, bind);
    if (!s.meeting || listen(s.meeting.get(), SOMAXCONN) != 0)
      return system_failure("listen at " + meeting, errno);
    fcntl(s.meeting.get(), F_SETFL, O_NONBLOCK);
  }
  return inheritance{std::move(s), std::move(predecessor)};
}

result<child> spawn(const kind& of, const sockets& with, const owned_fd& memory,
                    const owned_fd& predecessor) {
  const auto what = std::string{"start "} + of.title;
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return system_failure(what, errno);
  child out{.pid = 0, .orders = owned_fd{ends[0]}};
  const owned_fd theirs{ends[1]};
  limit_waits(out.orders);
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  int next = 0;
  while (next < orders_fd)
    posix_spawn_file_actions_addopen(&files, next++, "/dev/null", O_RDWR, 0);
  for (const owned_fd* one : {&theirs, &with.udp, &with.tcp, &with.meeting, &memory, &predecessor})
    if (*one)
      posix_spawn_file_actions_adddup2(&files, one->get(), next++);
    else
      posix_spawn_file_actions_addclose(&files, next++);
  posix_spawn_file_actions_addclosefrom_np(&files, next);
  posix_spawn_file_actions_addchdir_np(&files, "/");
  posix_spawnattr_t how;
  posix_spawnattr_init(&how); // its mask of signals is empty
  posix_spawnattr_setflags(&how, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK);
  std::string program = "troupe";
  std::string word = of.word;
  const std::array<char*, 3> words{program.data(), word.data(), nullptr};
  const int error = posix_spawn(&out.pid, "/proc/self/exe", &files, &how, words.data(), environ);
  posix_spawnattr_destroy(&how);
  posix_spawn_file_actions_destroy(&files);
  if (error != 0)
    return system_failure(what, error);
  return out;
}

bool send_order(const owned_fd& to, std::string_view bytes) {
  for (ssize_t sent = 0; !bytes.empty() && sent >= 0; bytes.remove_prefix(std::max(sent, 0L)))
    sent = TEMP_FAILURE_RETRY(send(to.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL));
  return bytes.empty();
}

result<void> stop(const kind& of, const std::string& meeting) {
  if (meeting.empty())
    return {};
  const auto server = at_meeting(meeting, connect);
  unlink(meeting.c_str());
  char none = 0;
  if (receive_sockets(server).meeting && send(server.get(), "", 1, MSG_NOSIGNAL) == 1
      && TEMP_FAILURE_RETRY(read(server.get(), &none, 1)) != 0 && errno == EAGAIN)
    return failure{.reason = reason::timeout,
                   .message =
                     std::string{of.title} + " does not end: kill the process " + of.process};
  return {};
}

} // namespace troupe::apart
