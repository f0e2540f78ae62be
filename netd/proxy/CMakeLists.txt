troupe_module(netd_proxy
  SOURCES nftables/rules.cpp nftables/elements.cpp nftables/table.cpp nftables/listing.cpp health.cpp
          second_chance.cpp service_proxy.cpp modes.cpp
  USES netd_model netd_host
  LINKS PkgConfig::NFTABLES)
