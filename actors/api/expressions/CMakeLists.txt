troupe_module(api_expressions
  SOURCES trial.cpp conditions.cpp params.cpp bound.cpp written.cpp validating.cpp mutating.cpp
  USES api_matching api_rules config_cel)
