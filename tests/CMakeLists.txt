add_compile_options(${troupe_as_precompiled})
add_library(tests_main STATIC support/main.cpp)
target_include_directories(tests_main PUBLIC ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/generated)
target_compile_definitions(tests_main PUBLIC DOCTEST_CONFIG_SUPER_FAST_ASSERTS) # to compile, too
target_compile_definitions(tests_main PRIVATE TROUPE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

foreach(pch tests_pch tests_caf_pch)
  add_library(${pch} OBJECT support/pch.cpp)
  target_link_libraries(${pch} PUBLIC tests_main CAF::core nlohmann_json::nlohmann_json)
  target_compile_options(${pch} PRIVATE -O0)
  target_precompile_headers(${pch} PRIVATE <tests/support/pch.hpp>)
endforeach()
target_precompile_headers(tests_caf_pch PRIVATE <caf/all.hpp>)

foreach(part unit fuzz tidy simulation bench e2e chaos)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()

add_executable(use_after_free EXCLUDE_FROM_ALL support/use_after_free.cpp)
target_link_libraries(use_after_free PRIVATE store_base)
