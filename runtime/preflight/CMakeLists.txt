troupe_module(runtime_preflight SOURCES judge.cpp USES config_base)
troupe_module(runtime_preflight_survey SOURCES survey.cpp USES runtime_preflight runtime_host)
