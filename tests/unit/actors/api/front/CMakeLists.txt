troupe_test(unit_actors_api_front
  SOURCES encoded_test.cpp health_test.cpp page_test.cpp pods_test.cpp proxied_test.cpp webhook_test.cpp
  USES actors_api_front actors_kernel_simulated)
