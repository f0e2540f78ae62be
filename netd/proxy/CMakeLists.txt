troupe_module(netd_iptables
  SOURCES iptables/chains.cpp iptables/tree.cpp iptables/picker.cpp iptables/frame.cpp iptables/rules.cpp
          iptables/driver.cpp
  USES netd_model netd_host config_pki)
troupe_module(netd_proxy
  SOURCES nftables/rules.cpp nftables/elements.cpp nftables/table.cpp nftables/listing.cpp health.cpp
          second_chance.cpp service_proxy.cpp modes.cpp
  USES netd_model netd_host netd_iptables
  LINKS PkgConfig::NFTABLES)
