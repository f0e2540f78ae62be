#include "netd/host/plain_netlink.hpp"

#include <algorithm>
#include <cerrno>
#include <linux/netlink.h>
#include <sys/socket.h>
#include <unistd.h>

namespace troupe::host {
namespace {

std::size_t padded(std::size_t size) { return (size + 3) / 4 * 4; }

} // namespace

std::string attribute(std::uint16_t type, std::string_view content) {
  auto out = bytes_of(nlattr{.nla_len = static_cast<std::uint16_t>(sizeof(nlattr) + content.size()),
                             .nla_type = type});
  out.append(content).resize(padded(sizeof(nlattr) + content.size()));
  return out;
}

std::string nested(std::uint16_t type, std::string_view attributes) {
  return attribute(type | NLA_F_NESTED, attributes);
}

std::string_view attribute_in(std::string_view attributes, std::uint16_t type) {
  for (;;) {
    const auto head = value_of<nlattr>(attributes);
    if (head.nla_len < sizeof head || head.nla_len > attributes.size())
      return {};
    if ((head.nla_type & NLA_TYPE_MASK) == type)
      return attributes.substr(sizeof head, head.nla_len - sizeof head);
    attributes.remove_prefix(std::min(padded(head.nla_len), attributes.size()));
  }
}

plain_netlink::~plain_netlink() {
  if (fd_ >= 0)
    close(fd_);
}

int plain_netlink::ask(std::uint16_t type, std::uint16_t flags, std::string_view payload,
                       const reader& each) {
  if (fd_ < 0)
    fd_ = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, protocol_);
  if (fd_ < 0)
    return errno;
  room_.resize(std::size_t{32} * 1024);                  // the kernel's largest part of a list
  const bool lists = (flags & NLM_F_DUMP) == NLM_F_DUMP; // a list ends with NLMSG_DONE
  auto request = bytes_of(nlmsghdr{
    .nlmsg_len = static_cast<std::uint32_t>(sizeof(nlmsghdr) + payload.size()),
    .nlmsg_type = type,
    .nlmsg_flags = static_cast<std::uint16_t>(flags | NLM_F_REQUEST | (lists ? 0 : NLM_F_ACK)),
    .nlmsg_seq = ++serial_,
    .nlmsg_pid = 0});
  request.append(payload);
  auto size = TEMP_FAILURE_RETRY(send(fd_, request.data(), request.size(), 0));
  while (size > 0) {
    size = TEMP_FAILURE_RETRY(recv(fd_, room_.data(), room_.size(), 0));
    std::string_view rest{room_.data(), static_cast<std::size_t>(std::max(size, 0L))};
    for (auto head = value_of<nlmsghdr>(rest);
         head.nlmsg_len >= sizeof head && head.nlmsg_len <= rest.size();
         head = value_of<nlmsghdr>(rest)) {
      const auto body = rest.substr(sizeof head, head.nlmsg_len - sizeof head);
      rest.remove_prefix(std::min(padded(head.nlmsg_len), rest.size()));
      if (head.nlmsg_seq != serial_)
        continue;
      if (head.nlmsg_type == NLMSG_ERROR || head.nlmsg_type == NLMSG_DONE)
        return -value_of<int>(body);
      if (each)
        each(body);
    }
  }
  const int why = size < 0 ? errno : EIO;
  close(fd_); // with whatever is still under way
  fd_ = -1;
  return why;
}

} // namespace troupe::host
