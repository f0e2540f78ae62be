troupe_test(unit_actors_scheduler
  SOURCES queue_test.cpp plugins_test.cpp preempt_test.cpp core_test.cpp
          storage_test.cpp spread_test.cpp shape_test.cpp picture_test.cpp
  ALONE queue_test.cpp
  USES actors_scheduler)
