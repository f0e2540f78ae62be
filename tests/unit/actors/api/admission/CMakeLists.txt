troupe_test(unit_actors_api_admission
  SOURCES chain_test.cpp rules_test.cpp pod_guards_test.cpp node_restriction_test.cpp pod_security_test.cpp resource_quota_test.cpp
  ALONE node_restriction_test.cpp
  USES api_admission LINKS nlohmann_json::nlohmann_json)
