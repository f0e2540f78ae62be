# Facts (derived/) and what is kept by hand (kept/) become constant tables at build time.
set(schema_out ${PROJECT_BINARY_DIR}/generated/config/schema)
set(schema_tables ${schema_out}/types.cpp ${schema_out}/fields.cpp ${schema_out}/resources.cpp)
file(MAKE_DIRECTORY ${schema_out})
set(schema_texts derived/types.txt derived/resources.txt derived/enums.txt derived/defaults.txt
    kept/types.txt kept/resources.txt kept/defaults.txt kept/pointers.txt kept/overrides.txt
    kept/groups.txt kept/names.txt kept/columns.txt)
list(TRANSFORM schema_texts PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
add_custom_command(OUTPUT ${schema_tables} BYPRODUCTS ${schema_out}/tables.hpp
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/generate.py ${schema_out}
  COMMAND ${CMAKE_COMMAND} -E touch ${schema_tables}
  DEPENDS generate.py model.py ${schema_texts} VERBATIM)
troupe_module(config_schema SOURCES schema.cpp stored.cpp walk.cpp bounds.cpp formats.cpp structural.cpp definition.cpp
  name_forms.cpp published.cpp sharing.cpp ${schema_tables} USES config_base config_api
  LINKS nlohmann_json::nlohmann_json re2 zstd
  ALONE definition.cpp structural.cpp formats.cpp)
