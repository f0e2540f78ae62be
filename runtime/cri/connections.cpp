#include "runtime/cri/connections.hpp"

#include "runtime/host/files.hpp"

#include <array>
#include <cstring>
#include <filesystem>
#include <linux/inet_diag.h>
#include <linux/rtnetlink.h>
#include <linux/sock_diag.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <set>
#include <sys/stat.h>
#include <sys/un.h>

namespace troupe::cri {
namespace {

using inodes = std::set<std::uint64_t>;

/// 0: not known.
pid_t listener_at(const std::string& socket) {
  auto path = socket.substr(socket.starts_with("unix://") ? 7 : 0);
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  runtime::descriptor line(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  ucred peer{};
  socklen_t size = sizeof peer;
  if (::connect(line.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0
      || getsockopt(line.get(), SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0)
    return 0;
  return peer.pid;
}

inodes sockets_of(pid_t process) {
  inodes out;
  std::error_code wrong;
  for (std::filesystem::directory_iterator at{"/proc/" + std::to_string(process) + "/fd", wrong},
       end;
       !wrong && at != end; at.increment(wrong))
    if (struct stat file{}; stat(at->path().c_str(), &file) == 0 && S_ISSOCK(file.st_mode))
      out.insert(file.st_ino);
  return out;
}

bool is_loopback(const inet_diag_msg& one) {
  if (one.idiag_family == AF_INET)
    return ntohl(one.id.idiag_dst[0]) >> 24 == IN_LOOPBACKNET;
  return std::memcmp(one.id.idiag_dst, &in6addr_loopback, sizeof in6addr_loopback) == 0;
}

void take_connection(nlmsghdr* answer, const inodes& wanted, connections& to) {
  auto* one = static_cast<inet_diag_msg*>(NLMSG_DATA(answer));
  if (!wanted.contains(one->idiag_inode) || is_loopback(*one))
    return;
  auto left = static_cast<int>(answer->nlmsg_len - NLMSG_LENGTH(sizeof *one));
  for (auto* part = reinterpret_cast<rtattr*>(one + 1); RTA_OK(part, left);
       part = RTA_NEXT(part, left))
    if (part->rta_type == INET_DIAG_INFO) {
      tcp_info counted{};
      std::memcpy(&counted, RTA_DATA(part), std::min(RTA_PAYLOAD(part), sizeof counted));
      to[one->idiag_inode] = counted.tcpi_bytes_received;
    }
}

void list_connections(std::uint8_t family, const inodes& wanted, connections& to) {
  constexpr unsigned established = 1U << 1;
  struct {
    nlmsghdr head;
    inet_diag_req_v2 body;
  } question{};
  question.head.nlmsg_len = sizeof question;
  question.head.nlmsg_type = SOCK_DIAG_BY_FAMILY;
  question.head.nlmsg_flags = NLM_F_REQUEST | NLM_F_DUMP;
  question.body.sdiag_family = family;
  question.body.sdiag_protocol = IPPROTO_TCP;
  question.body.idiag_ext = 1U << (INET_DIAG_INFO - 1);
  question.body.idiag_states = established;
  runtime::descriptor kernel(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
  if (::send(kernel.get(), &question, sizeof question, 0) < 0)
    return;
  alignas(nlmsghdr) std::array<char, 32768> buffer{};
  for (ssize_t got = 0; (got = recv(kernel.get(), buffer.data(), buffer.size(), 0)) > 0;)
    for (auto* answer = reinterpret_cast<nlmsghdr*>(buffer.data()); NLMSG_OK(answer, got);
         answer = NLMSG_NEXT(answer, got)) {
      if (answer->nlmsg_type != SOCK_DIAG_BY_FAMILY)
        return; // the end, or an error
      take_connection(answer, wanted, to);
    }
}

} // namespace

connections connections_of(const std::string& socket) {
  connections out;
  auto wanted = sockets_of(listener_at(socket));
  list_connections(AF_INET, wanted, out);
  list_connections(AF_INET6, wanted, out);
  return out;
}

} // namespace troupe::cri
