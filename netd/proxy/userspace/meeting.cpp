#include "netd/proxy/userspace/process.hpp"

#include <filesystem>

namespace troupe::netd::userspace {

std::string meeting_in(const std::string& data_dir, ip_family family) {
  if (data_dir.empty())
    return {};
  return std::filesystem::absolute(data_dir)
         / (family == ip_family::v4 ? "proxy4.sock" : "proxy6.sock");
}

result<void> stop_proxies(const std::string& data_dir) {
  auto first = apart::stop(process_kind, meeting_in(data_dir, ip_family::v4));
  auto second = apart::stop(process_kind, meeting_in(data_dir, ip_family::v6));
  return first ? second : first;
}

} // namespace troupe::netd::userspace
