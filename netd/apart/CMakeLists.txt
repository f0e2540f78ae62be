troupe_module(netd_apart SOURCES handover.cpp process.cpp USES config_base)
