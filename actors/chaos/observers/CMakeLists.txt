# One module for each folder: chaos_data, chaos_processes, ...
set(modules chaos_model)
foreach(part data processes objects probes)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
    list(APPEND modules chaos_${part})
  endif()
endforeach()
troupe_module(chaos_observers SOURCES all.cpp USES ${modules})
