troupe_module(config_settings SOURCES addresses.cpp check.cpp describe.cpp range.cpp settings.cpp table.cpp
  values.cpp USES config_base config_codec LINKS yaml-cpp)
