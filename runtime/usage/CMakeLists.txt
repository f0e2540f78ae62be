troupe_module(runtime_usage SOURCES counters.cpp USES runtime_host)
