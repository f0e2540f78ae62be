troupe_module(chaos_record SOURCES format.cpp publisher.cpp USES chaos_report)
troupe_module(chaos_wish SOURCES wish.cpp USES chaos_read)
troupe_module(chaos_host SOURCES guest.cpp host.cpp
  USES chaos_record chaos_wish actors_api_front config_kubeconfig runtime_host)
