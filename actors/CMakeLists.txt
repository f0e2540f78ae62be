# One precompiled header for all of actors/: CAF is what costs.
add_library(actors_pch OBJECT pch.cpp)
target_link_libraries(actors_pch PUBLIC CAF::core nlohmann_json::nlohmann_json)
target_include_directories(actors_pch PUBLIC ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/generated)
target_precompile_headers(actors_pch PRIVATE <actors/pch.hpp>)

foreach(part kernel trace storage api client controllers debug scheduler kubelet checkup manifests network names usage bench chaos console why main)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()
