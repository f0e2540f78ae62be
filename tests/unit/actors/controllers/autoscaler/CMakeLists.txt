troupe_test(unit_autoscaler SOURCES plan_test.cpp USES autoscaler config_codec config_schema)
