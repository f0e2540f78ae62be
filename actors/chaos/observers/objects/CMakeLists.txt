troupe_module(chaos_mirror SOURCES seen.cpp history.cpp mirror.cpp rest.cpp
  USES chaos_model config_api config_api_views)
troupe_module(chaos_objects
  SOURCES breach.cpp bindings.cpp addresses.cpp identities.cpp runs.cpp rollouts.cpp
          changes.cpp applications.cpp observer.cpp
  USES chaos_mirror)
