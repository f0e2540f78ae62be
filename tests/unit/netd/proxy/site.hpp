// A node with two pods and a neighbour.
#pragma once

#include "netd/host/sysctl.hpp"
#include "tests/unit/netd/podnet/spaces.hpp"
#include "tests/unit/netd/proxy/spaces.hpp"

#include <list>

namespace troupe::netd {

inline result<void> inside(const spaces::space& where, const std::function<result<void>()>& body) {
  result<void> out = failure{.message = "enter a namespace"};
  std::jthread{[&] {
    if (spaces::enter(where))
      out = body();
  }}.join();
  return out;
}

/// The node is the caller's namespace. Each of the others tells at port 8080 whom it sees.
struct small_site {
  spaces::space pod;       // 10.244.1.2
  spaces::space other_pod; // 10.244.1.3
  spaces::space world;     // 192.0.2.9
  std::list<named_server> servers;

  static result<void> prepare() {
    CHECK_RETURN(host::write_sysctl("net/ipv6/conf/default/accept_dad", "0"));
    return host::set_up("lo");
  }

  result<void> join(const spaces::space& who, const std::string& bridge, const std::string& address,
                    const std::string& gateway) {
    const auto port = "v" + std::to_string(servers.size());
    CHECK_RETURN(inside(who, prepare));
    CHECK_RETURN(host::create_veth(port, bridge, "eth0", who.pid()));
    CHECK_RETURN(shell("ip link set " + port + " type bridge_slave hairpin "
                       + (bridge == "cbr0" ? "on" : "off")));
    CHECK_RETURN(until_local(gateway));
    return inside(who, [&]() -> result<void> {
      CHECK_RETURN(host::set_up("eth0"));
      CHECK_RETURN(host::add_address("eth0", ip(address + "/24")));
      CHECK_RETURN(until_local(address));
      CHECK_RETURN(shell("ip route add default via " + ip(gateway)));
      servers.emplace_back(address, 8080);
      return {};
    });
  }

  result<void> make() {
    CHECK_RETURN(prepare());
    for (const auto* forwarding : {"net/ipv4/ip_forward", "net/ipv6/conf/all/forwarding"})
      CHECK_RETURN(host::write_sysctl(forwarding, "1"));
    CHECK_RETURN(host::create_bridge("cbr0", ip("10.244.1.1/24"), "02:00:00:00:00:01"));
    CHECK_RETURN(host::create_bridge("uplink", ip("192.0.2.1/24"), "02:00:00:00:00:02"));
    CHECK_RETURN(join(pod, "cbr0", "10.244.1.2", "10.244.1.1"));
    CHECK_RETURN(join(other_pod, "cbr0", "10.244.1.3", "10.244.1.1"));
    CHECK_RETURN(join(world, "uplink", "192.0.2.9", "192.0.2.1"));
    CHECK_RETURN(shell("ip route add default via " + ip("192.0.2.9")));
    return {};
  }
};

} // namespace troupe::netd
