troupe_module(netd_host
  SOURCES conntrack.cpp link.cpp route.cpp netlink.cpp sysctl.cpp isolate.cpp bridged.cpp
          route_watch.cpp rule_generation.cpp vxlan.cpp
          arp.cpp assigned.cpp command.cpp probe.cpp
  USES config_base
  LINKS PkgConfig::NETLINK)
troupe_module(netd_surroundings SOURCES surroundings.cpp USES netd_host config_api LINKS PkgConfig::NETLINK)
troupe_module(netd_host_carriers SOURCES table.cpp tun.cpp USES netd_host LINKS PkgConfig::NETLINK)
troupe_module(netd_delivery SOURCES plain_netlink.cpp delivery.cpp USES config_base)
troupe_module(netd_bridge_ports SOURCES bridge_ports.cpp USES netd_host LINKS PkgConfig::NETLINK)
