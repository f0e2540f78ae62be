troupe_test(unit_actors_workloads
  SOURCES stage.cpp stories_test.cpp shell_test.cpp
  USES actors_controllers_shell api_pipeline api_admission
  LINKS nlohmann_json::nlohmann_json)
