troupe_test(unit_chaos_model SOURCES model_test.cpp USES chaos_model)
