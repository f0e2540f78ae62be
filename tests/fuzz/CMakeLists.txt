# The surfaces, for the fuzzer (preset `fuzz`) and for the tests that replay its corpus.
add_library(fuzz_surfaces STATIC surfaces.cpp json.cpp yaml.cpp protobuf.cpp patches.cpp apply.cpp
  batch.cpp cel.cpp containerd_output.cpp config_maps.cpp manifests.cpp objects.cpp overlay.cpp reviews.cpp scenarios.cpp variables.cpp
  selectors.cpp http.cpp dns.cpp machine_network.cpp tokens.cpp pleas.cpp frames.cpp machine_settings.cpp debugger.cpp trace.cpp)
troupe_unity(fuzz_surfaces "")
target_include_directories(fuzz_surfaces PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(fuzz_surfaces PUBLIC manifests chaos_data chaos_objects chaos_run chaos_wish config_batch config_cel config_codec config_pki api_patch api_apply api_auth api_aggregation api_webhooks
  actors_api_http actors_chaos_agent actors_controllers actors_debug actors_kernel actors_kubelet_pod actors_main_certificates actors_trace main_install_split netd_dns netd_firewall netd_podnet netd_udp netd_iptables runtime_containerd runtime_host store_raft store_machine)

troupe_test(unit_fuzz SOURCES corpus_test.cpp USES fuzz_surfaces)

if(TROUPE_SANITIZE MATCHES fuzzer-no-link)
  add_executable(fuzz fuzz_main.cpp)
  target_link_libraries(fuzz PRIVATE fuzz_surfaces)
  target_link_options(fuzz PRIVATE -fsanitize=fuzzer)
endif()
