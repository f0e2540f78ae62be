troupe_module(api_apply
  SOURCES path_set.cpp fields_v1.cpp atoms.cpp compare.cpp merge.cpp prune.cpp leave_shared.cpp check.cpp managers.cpp
          reshape.cpp update.cpp apply.cpp last_applied.cpp
  USES config_api config_schema
  LINKS nlohmann_json::nlohmann_json)
add_library(actors_api_apply ALIAS api_apply) # pure code: no CAF
