troupe_test(unit_actors_chaos_record SOURCES report_test.cpp publisher_test.cpp wish_test.cpp USES chaos_record chaos_wish)
