# The files of examples/chaos/scenarios become constants at configure time.
file(GLOB scenarios CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/examples/chaos/scenarios/*.yaml)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${scenarios})
set(rows "")
foreach(scenario ${scenarios})
  get_filename_component(name ${scenario} NAME_WE)
  file(READ ${scenario} text)
  string(APPEND rows "    {\"${name}\", R\"scenario(${text})scenario\"},\n")
endforeach()
set(built_ins ${PROJECT_BINARY_DIR}/generated/actors/chaos/run/built_ins.cpp)
configure_file(built_ins.cpp.in ${built_ins} @ONLY)

troupe_module(chaos_read SOURCES field.cpp names.cpp read.cpp read_rule.cpp short_form.cpp schedule.cpp ${built_ins}
  ALONE ${built_ins}
  USES chaos_model config_codec LINKS yaml-cpp)
troupe_module(chaos_run SOURCES victims.cpp pods.cpp fitness.cpp striker.cpp room.cpp run.cpp shrink.cpp
  USES chaos_model chaos_read config_api)
