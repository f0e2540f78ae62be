// What the kernel remembers of flows (connection tracking) in this network namespace, in both IP
// families.
#pragma once

#include "config/base/result.hpp"

#include <cstdint>
#include <functional>
#include <string>

namespace troupe::host {

struct udp_flow {
  std::string destination; // as the sender wrote it
  std::uint16_t port = 0;
  std::string answerer; // who gets it, after translation
  std::uint16_t answer_port = 0;
};

/// Forgets the flows that `which` chooses, so that their next packet is looked up anew; how
/// many. Reads all flows: for rare changes.
result<std::size_t> forget_udp(const std::function<bool(const udp_flow&)>& which);

/// Forgets the TCP connections that were translated to an address and port that `gone`
/// chooses, and have no answer yet: their next SYN is looked up anew. How many. Where it finds some
/// it blocks for 100 ms, so that an answer which is on its way arrives.
result<std::size_t>
forget_unanswered(const std::function<bool(const std::string&, std::uint16_t)>& gone);

} // namespace troupe::host
