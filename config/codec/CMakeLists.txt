troupe_module(config_codec
  SOURCES dom.cpp json.cpp wire.cpp base64.cpp protobuf.cpp protobuf_read.cpp protobuf_unknown.cpp yaml.cpp yaml_scalar.cpp yaml_write.cpp table.cpp cells.cpp cells_pod.cpp cells_workload.cpp cells_network.cpp
    cells_storage.cpp cells_general.cpp strict.cpp
  USES config_base config_api config_schema
  LINKS nlohmann_json::nlohmann_json simdjson::simdjson yaml-cpp)
