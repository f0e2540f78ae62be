# Without I/O: the simulation can run it.
troupe_module(actors_chaos_agent SOURCES order.cpp mail.cpp agent.cpp USES chaos_model actors_debug)

# Links, disk, clock and signals of a real process.
troupe_module(chaos_agent_host SOURCES seams.cpp faulty_links.cpp faulty_files.cpp signals.cpp host_body.cpp
  USES chaos_model actors_kernel_asio store_wal runtime_host netd_bridge_ports netd_dns_server netd_userspace)

troupe_module(actors_chaos_gateway SOURCES caller.cpp gateway.cpp pages.cpp
  USES actors_chaos_agent chaos_agent_host actors_api_front)
