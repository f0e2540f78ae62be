troupe_test(unit_store_watch SOURCES history_budget_test.cpp hub_test.cpp hub_property_test.cpp prefixes_test.cpp
  relay_test.cpp window_test.cpp USES store_watch)
