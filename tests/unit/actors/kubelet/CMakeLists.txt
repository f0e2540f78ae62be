troupe_test(unit_actors_kubelet PCH
  SOURCES pods.cpp small_api.cpp plan_test.cpp values_test.cpp make_test.cpp kubelet_test.cpp ends_test.cpp others_test.cpp limits_test.cpp streams_test.cpp gate_test.cpp backends_test.cpp
          changes_test.cpp starts_test.cpp recollection_test.cpp bounds_test.cpp references_test.cpp idle_test.cpp
          leaving_test.cpp
  USES actors_kubelet_server actors_kernel_simulated runtime_fake)

# On a real containerd; skipped unless root.
add_executable(unit_actors_kubelet_containerd ../../runtime/containerd/main.cpp small_api.cpp
  containerd_test.cpp)
target_include_directories(unit_actors_kubelet_containerd PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(unit_actors_kubelet_containerd PRIVATE actors_kubelet_server actors_kernel_simulated
  runtime_cri runtime_containerd runtime_image runtime_stream)
target_compile_definitions(unit_actors_kubelet_containerd PRIVATE
  TROUPE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
add_test(NAME unit_actors_kubelet_containerd COMMAND unit_actors_kubelet_containerd)
set_tests_properties(unit_actors_kubelet_containerd PROPERTIES TIMEOUT 300 RUN_SERIAL ON
  SKIP_RETURN_CODE 77)
