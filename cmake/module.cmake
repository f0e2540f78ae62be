# The three kinds of target. USES names modules of ours and is the layering in the build
# (tests/tidy checks the same table on the includes); LINKS names third-party targets.

# troupe_group(TARGET NAME SOURCE...): the compiler reads these sources as one file. CMake's own unity
# files name their sources by absolute paths, so no other checkout would find them in the compiler cache.
function(troupe_group target name)
  set(group ${CMAKE_CURRENT_BINARY_DIR}/${name}.group.cpp)
  set(text "")
  get_target_property(sources ${target} SOURCES)
  foreach(source ${ARGN})
    get_filename_component(path ${source} ABSOLUTE)
    cmake_path(IS_PREFIX PROJECT_BINARY_DIR ${path} generated)
    if(generated)
      file(RELATIVE_PATH path ${CMAKE_CURRENT_BINARY_DIR} ${path})
      set_source_files_properties(${source} PROPERTIES HEADER_FILE_ONLY ON) # still made first
    else()
      file(RELATIVE_PATH path ${PROJECT_SOURCE_DIR} ${path})
      list(REMOVE_ITEM sources ${source})
    endif()
    string(APPEND text "#include \"${path}\"\n")
  endforeach()
  file(CONFIGURE OUTPUT ${group} CONTENT "${text}" @ONLY)
  set_property(TARGET ${target} PROPERTY SOURCES ${sources} ${group})
endfunction()

# With TROUPE_UNITY (release, CI) the sources of a target are one group (docs/adr/0013). Names in
# anonymous namespaces therefore differ within a target; a source that cannot live with others is
# named in ALONE.
function(troupe_unity target alone)
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources INCLUDE REGEX "\\.cpp$")
  list(REMOVE_ITEM sources "" ${alone})
  foreach(source ${sources}) # flags of its own, set before the target is made, would be lost in a group
    get_source_file_property(definitions ${source} COMPILE_DEFINITIONS)
    get_source_file_property(options ${source} COMPILE_OPTIONS)
    if(definitions OR options)
      list(REMOVE_ITEM sources ${source})
    endif()
  endforeach()
  list(LENGTH sources count)
  if(TROUPE_UNITY AND count GREATER 1)
    troupe_group(${target} ${target} ${sources})
  endif()
endfunction()

# The target's sources begin with the header that `from` has precompiled.
function(troupe_precompiled target from)
  target_precompile_headers(${target} REUSE_FROM ${from})
  target_link_libraries(${target} PRIVATE config_instances)
endfunction()

# Modules that no request, write or pod waits for: -O1 takes a third less time than -O2.
set(troupe_cold_modules
  "^(actors_(main|chaos|debug|console|bench$)|why$|main_(upkeep|bundle)$|manifests$|chaos_|config_(settings|bootstrap|kubeconfig)|runtime_preflight)")

# troupe_module(store_raft SOURCES a.cpp b.cpp USES config_base LINKS Threads::Threads)
function(troupe_module name)
  cmake_parse_arguments(arg "" "" "SOURCES;USES;LINKS;ALONE" ${ARGN})
  if(arg_SOURCES)
    add_library(${name} STATIC ${arg_SOURCES})
    troupe_unity(${name} "${arg_ALONE}")
    target_include_directories(${name} PUBLIC ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/generated)
    target_link_libraries(${name} PUBLIC ${arg_USES} ${arg_LINKS})
    if(name MATCHES "^actors_" AND NOT name STREQUAL "actors_pch")
      target_link_libraries(${name} PUBLIC CAF::core)
      troupe_precompiled(${name} actors_pch)
    else()
      troupe_precompiled(${name} config_pch)
    endif()
    if(name MATCHES "${troupe_cold_modules}")
      target_compile_options(${name} PRIVATE $<$<CONFIG:Release>:-O1> ${troupe_as_precompiled})
    endif()
  else()
    add_library(${name} INTERFACE)
    target_include_directories(${name} INTERFACE ${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/generated)
    target_link_libraries(${name} INTERFACE ${arg_USES} ${arg_LINKS})
  endif()
endfunction()

# troupe_busy(store_raft): for what property tests spend their seconds in: optimized in `dev` too,
# since a test that runs 15 times longer costs more than the build saves.
function(troupe_busy target)
  if(CMAKE_BUILD_TYPE STREQUAL Debug)
    target_compile_options(${target} PRIVATE -O1)
    set_target_properties(${target} PROPERTIES DISABLE_PRECOMPILE_HEADERS ON) # made for -O0
  endif()
endfunction()

# troupe_test(unit_store_raft SOURCES core_test.cpp USES store_raft): a doctest program, run by ctest.
# PCH: the sources include CAF.
function(troupe_test name)
  cmake_parse_arguments(arg "PCH" "TIMEOUT" "SOURCES;USES;LINKS;ALONE" ${ARGN})
  add_executable(${name} ${arg_SOURCES})
  troupe_unity(${name} "${arg_ALONE}")
  # What is tested is optimized, the tests are not: it costs more than it brings.
  if(TROUPE_SANITIZE OR CMAKE_BUILD_TYPE STREQUAL Release)
    target_compile_options(${name} PRIVATE -O0)
  endif()
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
  target_link_libraries(${name} PRIVATE tests_main ${arg_USES} ${arg_LINKS})
  if(arg_PCH)
    target_link_libraries(${name} PRIVATE CAF::core)
    troupe_precompiled(${name} tests_caf_pch)
  else()
    troupe_precompiled(${name} tests_pch)
  endif()
  add_test(NAME ${name} COMMAND ${name})
  if(NOT arg_TIMEOUT)
    set(arg_TIMEOUT 400)
  endif()
  set_tests_properties(${name} PROPERTIES TIMEOUT ${arg_TIMEOUT})
  if(name MATCHES "^unit_(config|store)_")
    set_property(TEST ${name} APPEND PROPERTY LABELS sanitized) # tests/run repeats it in the asan build
  endif()
endfunction()

# troupe_protocol(runtime_cri_proto cri containerd_events): what protoc makes of NAME.proto here, as a
# target of its own: compiled without our warnings.
function(troupe_protocol name)
  find_program(TROUPE_GRPC_PLUGIN grpc_cpp_plugin REQUIRED)
  file(RELATIVE_PATH folder ${PROJECT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  set(generated ${PROJECT_BINARY_DIR}/generated/${folder})
  file(MAKE_DIRECTORY ${generated})
  set(outputs)
  foreach(proto ${ARGN})
    set(made ${generated}/${proto}.pb.cc ${generated}/${proto}.pb.h
             ${generated}/${proto}.grpc.pb.cc ${generated}/${proto}.grpc.pb.h)
    add_custom_command(OUTPUT ${made}
      COMMAND protobuf::protoc --proto_path=${CMAKE_CURRENT_SOURCE_DIR} --cpp_out=${generated}
        --grpc_out=${generated} --plugin=protoc-gen-grpc=${TROUPE_GRPC_PLUGIN} ${proto}.proto
      WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} DEPENDS ${proto}.proto VERBATIM)
    list(APPEND outputs ${made})
  endforeach()
  add_library(${name} STATIC ${outputs})
  foreach(proto ${ARGN})
    troupe_group(${name} ${proto} ${generated}/${proto}.pb.cc ${generated}/${proto}.grpc.pb.cc)
  endforeach()
  target_include_directories(${name} SYSTEM PUBLIC ${generated})
  target_link_libraries(${name} PUBLIC PkgConfig::GRPC protobuf::libprotobuf)
  target_compile_options(${name} PRIVATE -w $<$<CONFIG:Release>:-O1>) # its time goes by far elsewhere
endfunction()
