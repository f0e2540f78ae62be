# Without a package, `troupe init` writes the package's units itself.
foreach(role master node)
  set(template ${PROJECT_SOURCE_DIR}/packaging/troupe-${role}.service.in)
  file(READ ${template} ${role}_unit)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${template})
endforeach()
configure_file(unit_templates.hpp.in ${PROJECT_BINARY_DIR}/generated/actors/main/install/unit_templates.hpp @ONLY)

troupe_module(main_install_split SOURCES split.cpp USES config_settings config_codec LINKS yaml-cpp)
troupe_module(actors_main_install
  SOURCES parts.cpp units.cpp runner.cpp own_api.cpp service.cpp setup.cpp
  USES actors_main main_install_split)
troupe_module(actors_main_reset
  SOURCES clear.cpp belongings.cpp leave.cpp reset.cpp
  USES actors_main_install)
target_link_libraries(actors_main_install PUBLIC actors_main_reset) # for `troupe stop --pods`
