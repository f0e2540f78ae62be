troupe_test(unit_actors_why SOURCES situations_test.cpp ask_test.cpp field_test.cpp messages_test.cpp limits_test.cpp
  fake_api.cpp USES why config_codec)
