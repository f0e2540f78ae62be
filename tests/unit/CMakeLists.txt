# Mirrors the source tree: store/raft/core.cpp is tested by tests/unit/store/raft/core_test.cpp.
# A quarter less of the build's time; what they test is optimized as always.
add_compile_options($<$<CONFIG:Release>:-O1>)

foreach(folder config store runtime netd actors)
  file(GLOB parts RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/*
       ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/*/*)
  foreach(part ${parts})
    if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
      add_subdirectory(${part})
    endif()
  endforeach()
endforeach()
