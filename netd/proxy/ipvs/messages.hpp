// IPVS' generic netlink messages (linux/ip_vs.h): what follows the nlmsghdr. Pure.
#pragma once

#include "netd/proxy/ipvs/servers.hpp"

#include <optional>

namespace troupe::netd::ipvs {

/// A command (IPVS_CMD_*) with these attributes.
std::string command(std::uint8_t number, const std::string& attributes = {});
std::string message_for(const step& s, ip_family family, const std::string& scheduler);
/// To be sent as a dump.
std::string reals_question(std::uint32_t mark, ip_family family);

struct listed_server {
  ip_family family = ip_family::v4;
  std::uint32_t mark = 0; // 0: it is found by its address
  virtual_server is;      // without its real servers
};
/// Of one answer to IPVS_CMD_GET_SERVICE, to IPVS_CMD_GET_DEST, and to IPVS_CMD_GET_CONFIG.
listed_server read_server(std::string_view answer);
real_server read_real(std::string_view answer, ip_family family);
std::uint32_t read_tcp_seconds(std::string_view answer);

} // namespace troupe::netd::ipvs
