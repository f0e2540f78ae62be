troupe_module(chaos_linearizability SOURCES linearizability.cpp witness.cpp USES config_base)
troupe_module(chaos_data
  SOURCES config_maps.cpp ledger.cpp registers.cpp streams.cpp pauses.cpp clients.cpp watchers.cpp data.cpp
  USES chaos_model chaos_linearizability config_api)
