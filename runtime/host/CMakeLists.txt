if(NOT TROUPE_SANITIZE) # the sanitizers have an allocator of their own
  set(allocator PkgConfig::TCMALLOC)
  set_source_files_properties(memory.cpp PROPERTIES COMPILE_DEFINITIONS TROUPE_TCMALLOC=1)
endif()
troupe_protocol(runtime_health_proto health)
troupe_module(runtime_host SOURCES process.cpp cgroup.cpp memory.cpp mounts.cpp open_files.cpp machine.cpp files.cpp volumes.cpp
  subpaths.cpp reading.cpp removal.cpp resolv.cpp net_check.cpp grpc_check.cpp systemd.cpp stocks.cpp tree_size.cpp
  USES config_base config_pki runtime_base runtime_stream
  LINKS runtime_health_proto systemd ${allocator})
