troupe_module(store_base
  SOURCES check.cpp derived.cpp excerpt.cpp filing.cpp hash.cpp index.cpp index_build.cpp record.cpp
  USES config_base)
