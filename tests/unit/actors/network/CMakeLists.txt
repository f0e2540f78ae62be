troupe_test(unit_actors_network PCH
  SOURCES drivers_test.cpp informed_test.cpp network_test.cpp overlay_test.cpp picture_test.cpp
  USES actors_network actors_kernel_simulated)
