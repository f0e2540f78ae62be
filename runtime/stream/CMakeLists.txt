troupe_module(runtime_stream SOURCES log_files.cpp log_parser.cpp log_reader.cpp log_watch.cpp USES config_base)
