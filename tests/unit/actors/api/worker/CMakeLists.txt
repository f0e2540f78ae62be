troupe_test(unit_actors_api_worker PCH SOURCES access_test.cpp core_test.cpp documents_test.cpp job_test.cpp versions_test.cpp pages_test.cpp issuer_test.cpp fair_test.cpp
          pace_test.cpp contained_test.cpp
  ALONE access_test.cpp core_test.cpp job_test.cpp versions_test.cpp contained_test.cpp
  USES actors_api_worker actors_api_http actors_storage actors_kernel_simulated api_pipeline api_admission
  LINKS nlohmann_json::nlohmann_json)
troupe_test(unit_actors_api_watches PCH SOURCES feed_test.cpp streams_test.cpp
  USES actors_api_worker actors_api_http actors_storage actors_kernel_simulated api_pipeline api_admission
  LINKS nlohmann_json::nlohmann_json)
