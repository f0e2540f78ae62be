troupe_module(netd_udp SOURCES packet.cpp table.cpp pump.cpp overlay.cpp
  USES netd_apart netd_host_carriers netd_roster
  LINKS Threads::Threads)
