troupe_module(cel_case_files SOURCES case_files.cpp USES config_cel)
troupe_test(unit_config_cel SOURCES program_test.cpp USES cel_case_files)

add_executable(cel_cases cases_main.cpp)
target_link_libraries(cel_cases PRIVATE cel_case_files)
set_target_properties(cel_cases PROPERTIES OUTPUT_NAME cases)
