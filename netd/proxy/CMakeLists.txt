troupe_module(netd_iptables
  SOURCES iptables/chains.cpp iptables/tree.cpp iptables/picker.cpp iptables/frame.cpp iptables/rules.cpp
          iptables/driver.cpp
  USES netd_model netd_host config_pki)
troupe_module(netd_proxy
  SOURCES nftables/rules.cpp nftables/elements.cpp nftables/table.cpp nftables/listing.cpp
          nftables/frame_reader.cpp health.cpp second_chance.cpp service_proxy.cpp modes.cpp
          ipvs/rules.cpp ipvs/director.cpp userspace/rules.cpp userspace/keeper.cpp
  USES netd_model netd_host netd_delivery netd_iptables netd_ipvs netd_userspace
  LINKS PkgConfig::NFTABLES)

troupe_module(netd_ipvs SOURCES ipvs/servers.cpp ipvs/messages.cpp ipvs/kernel.cpp
  USES netd_model netd_host netd_delivery)
troupe_module(netd_userspace SOURCES userspace/orders.cpp userspace/backends.cpp userspace/meeting.cpp
  USES netd_model netd_apart)
troupe_module(netd_userspace_process
  SOURCES userspace/sockets.cpp userspace/streams.cpp userspace/datagrams.cpp userspace/process.cpp
  USES netd_userspace netd_delivery netd_relay LINKS Threads::Threads)
