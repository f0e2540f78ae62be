# What nearly every source includes, precompiled (cmake/module.cmake: troupe_precompiled).
add_library(config_pch OBJECT pch.cpp)
target_link_libraries(config_pch PUBLIC nlohmann_json::nlohmann_json Threads::Threads)
target_include_directories(config_pch PUBLIC ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/generated)
target_precompile_headers(config_pch PRIVATE <config/pch.hpp>)

foreach(part base batch bootstrap schema api api/views codec cel versions settings pki kubeconfig)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()
