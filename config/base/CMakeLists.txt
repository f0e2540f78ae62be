troupe_module(config_base SOURCES failure.cpp result.cpp encoding.cpp printable.cpp ip_range.cpp
  LINKS Threads::Threads)

# No module: the precompiled header says that these are compiled elsewhere.
add_library(config_instances STATIC instances.cpp)
target_include_directories(config_instances PRIVATE ${PROJECT_SOURCE_DIR})
