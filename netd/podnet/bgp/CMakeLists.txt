troupe_module(netd_bgp SOURCES plan.cpp sessions.cpp bird.cpp keeper.cpp speaker.cpp
  USES netd_apart netd_host_carriers netd_roster
  LINKS Threads::Threads)
