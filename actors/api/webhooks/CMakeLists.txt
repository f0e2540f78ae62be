troupe_module(api_webhooks SOURCES hook.cpp verdict.cpp repair.cpp plugins.cpp initializers.cpp USES api_matching api_expressions)
