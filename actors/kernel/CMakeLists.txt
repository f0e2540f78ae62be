# What every actor stands on. The simulation is a module of its own: the program does not link it.
troupe_module(actors_kernel
  SOURCES actor.cpp actor_inside.cpp ask.cpp clock.cpp dispatch.cpp elastic_pool.cpp envelope.cpp errors.cpp home.cpp outside.cpp pool.cpp process.cpp
          router.cpp types.cpp urgency.cpp
          debug/listener.cpp debug/tap.cpp debug/vitals.cpp
          links/frame.cpp links/link_ends.cpp links/link_host.cpp links/link_peer.cpp links/link_receive.cpp links/links.cpp
          supervision/scope.cpp supervision/stable.cpp supervision/supervision.cpp supervision/supervisor.cpp
          trace/asker.cpp trace/remark.cpp trace/trace.cpp trace/trace_ring.cpp
  USES config_base)

add_subdirectory(links/asio)
troupe_module(actors_kernel_simulated
  SOURCES simulation/simulated_network.cpp simulation/simulated_wires.cpp simulation/simulation.cpp
  USES actors_kernel)
