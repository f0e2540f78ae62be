troupe_module(api_webhooks SOURCES hook.cpp verdict.cpp repair.cpp plugins.cpp USES api_matching)
