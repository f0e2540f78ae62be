troupe_protocol(runtime_cri_proto cri containerd_events)
troupe_module(runtime_cri
  SOURCES driver.cpp abilities.cpp identity.cpp inspection.cpp convert.cpp convert_status.cpp events.cpp client.cpp
          layers.cpp users.cpp pulls.cpp stall.cpp connections.cpp
  USES runtime_base runtime_host
  LINKS runtime_cri_proto)
