# Only agent/ is made of actors. The rest runs in `troupe chaos` and in the simulation.
foreach(part model run observers report record agent remote)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()
