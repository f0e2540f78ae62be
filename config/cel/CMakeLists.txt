set(cel_library functions operators conversions strings formatting patterns lists optionals math
    times addresses urls quantities versions authorizer)
list(TRANSFORM cel_library REPLACE "(.+)" "library/\\1.cpp")
troupe_module(config_cel
  SOURCES value.cpp tree.cpp type.cpp tokens.cpp parse.cpp macros.cpp resolve.cpp check.cpp cost.cpp
          floor.cpp walk.cpp program.cpp ${cel_library}
  USES config_base config_batch config_api config_codec config_schema
  LINKS nlohmann_json::nlohmann_json re2)
