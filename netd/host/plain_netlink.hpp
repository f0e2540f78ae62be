// Netlink as strings of bytes, for messages that libnl has no words for.
#pragma once

#include <cstdint>
#include <cstring>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::host {

template <class T> std::string bytes_of(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}
/// Bytes that are missing count as zero.
template <class T> T value_of(std::string_view bytes) {
  T out{};
  bytes.copy(reinterpret_cast<char*>(&out), sizeof out);
  return out;
}

/// With its header and padding. `content` has less than 65,532 bytes.
std::string attribute(std::uint16_t type, std::string_view content);
std::string nested(std::uint16_t type, std::string_view attributes);
/// The content of the first attribute of that type; empty: there is none.
std::string_view attribute_in(std::string_view attributes, std::uint16_t type);

/// One request at a time. Stays in the network namespace of its first request.
class plain_netlink {
public:
  using reader = std::function<void(std::string_view payload)>;

  explicit plain_netlink(int protocol) : protocol_(protocol) {} // NETLINK_ROUTE, ...
  plain_netlink(const plain_netlink&) = delete;
  plain_netlink& operator=(const plain_netlink&) = delete;
  ~plain_netlink();

  /// Returns 0 or an errno, after the last answer. `flags` are beside NLM_F_REQUEST and NLM_F_ACK.
  /// Payloads are what follows the nlmsghdr.
  int ask(std::uint16_t type, std::uint16_t flags, std::string_view payload,
          const reader& each = {});

private:
  int protocol_;
  int fd_ = -1;
  std::uint32_t serial_ = 0;
  std::vector<char> room_;
};

} // namespace troupe::host
