# A program of its own main: it makes itself a node (namespaces) before anything else runs.
add_executable(unit_runtime_containerd main.cpp containerd_test.cpp strays_test.cpp damage_test.cpp)
target_include_directories(unit_runtime_containerd PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(unit_runtime_containerd PRIVATE
  runtime_cri runtime_containerd runtime_image)
target_compile_definitions(unit_runtime_containerd PRIVATE TROUPE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
add_test(NAME unit_runtime_containerd COMMAND unit_runtime_containerd)
set_tests_properties(unit_runtime_containerd PROPERTIES TIMEOUT 300 RUN_SERIAL ON
  SKIP_RETURN_CODE 77)
