troupe_test(unit_actors_api_http
  SOURCES arrivals_test.cpp client_test.cpp credentials_test.cpp handover_test.cpp mapping_test.cpp parser_test.cpp pass_on_test.cpp pretty_test.cpp server_test.cpp stream_test.cpp support.cpp
          translate_test.cpp websocket_test.cpp
  USES actors_api_http)
