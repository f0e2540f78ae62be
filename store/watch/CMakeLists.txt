troupe_module(store_watch SOURCES history_budget.cpp hub.cpp relay.cpp window.cpp USES store_base)
