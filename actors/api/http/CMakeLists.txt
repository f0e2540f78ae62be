troupe_module(actors_api_http
  SOURCES arrivals.cpp client.cpp client_connection.cpp connection.cpp credentials.cpp gzip.cpp handover.cpp head.cpp inflow.cpp mapping.cpp
          message.cpp negotiate.cpp outbox.cpp parser.cpp pass_on.cpp pretty.cpp query.cpp server.cpp spdy.cpp target.cpp
          splice.cpp translate.cpp websocket.cpp
  USES actors_kernel_asio config_api config_codec config_pki runtime_host LINKS z)
