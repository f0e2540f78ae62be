// A machine, and random routes and packets for it. They come from few addresses and ports, so that
// they often meet.
#pragma once

#include "config/base/random.hpp"
#include "tests/unit/netd/packets/oracle.hpp"

namespace troupe::netd::packets {

machine sample_machine(ip_family family);
proxy_options sample_options(ip_family family);

/// Changes a few Services, or one endpoint, and returns their names. The routes have the shapes
/// that netd/model makes.
std::vector<std::string> change_services(orders& given, random_source& random);
/// Changes `spared` and `ceded`.
void change_networks(proxy_options& of, random_source& random);

/// From there, at one of a few addresses.
packet any_sender(ip_family family, origin from, random_source& random);
/// Mostly to one of the ways.
packet any_packet(const orders& given, random_source& random);

} // namespace troupe::netd::packets
