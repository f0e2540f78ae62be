# A cluster in one thread under a seed (ARCHITECTURE.md; tests/simulation/run for many seeds).
add_library(tests_cluster STATIC
  cluster.cpp cluster_disks.cpp store_program.cpp options.cpp probe.cpp raft_laws.cpp bad_mail.cpp
  ../support/memory_disk.cpp)
troupe_unity(tests_cluster "")
target_include_directories(tests_cluster PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(tests_cluster PUBLIC actors_storage actors_kernel_simulated CAF::core)

add_library(tests_seeds STATIC
  seeds.cpp clients.cpp watchers.cpp faults.cpp faults_at_steps.cpp figure_8.cpp
  operators.cpp checks.cpp)
troupe_unity(tests_seeds watchers.cpp)
target_link_libraries(tests_seeds PUBLIC chaos_linearizability tests_cluster)

# The stores alone.
add_executable(simulation main.cpp scenario.cpp)
target_link_libraries(simulation PRIVATE tests_seeds)
add_test(NAME simulation COMMAND simulation --seeds 1..30 --twice)
# Under the sanitizers only with tests/run --all: it needs all of the actors' kernel.
set_property(TEST simulation APPEND PROPERTY LABELS sanitized_long)
foreach(bug
    acknowledge_before_sync skip_read_index_round drop_event_on_leader_change
    apply_twice_after_restart ignore_fence cut_what_is_not_durable vote_on_with_a_lost_log)
  add_test(NAME simulation_finds_${bug} COMMAND simulation --seeds 1..400 --bug ${bug})
endforeach()
foreach(bug vote_twice_after_restart commit_older_term_by_counting)
  add_test(NAME simulation_finds_${bug}
    COMMAND simulation --seeds 1..400 --about quarrels --bug ${bug})
endforeach()

# Masters with all they run, and nodes.
add_library(tests_whole STATIC whole/master.cpp whole/nodes.cpp whole/node_runtime.cpp)
troupe_unity(tests_whole "")
target_link_libraries(tests_whole PUBLIC tests_seeds actors_main_master actors_kubelet runtime_fake)

add_executable(simulation_whole
  whole/main.cpp whole/scenario.cpp whole/facts.cpp whole/users.cpp
  whole/rest.cpp whole/faults.cpp whole/tenants.cpp whole/workload_facts.cpp)
troupe_unity(simulation_whole "")
target_link_libraries(simulation_whole PRIVATE tests_whole nlohmann_json::nlohmann_json)
add_test(NAME simulation_whole COMMAND simulation_whole --seed 1 --twice)

# The scenarios of `troupe chaos` on the whole, and bugs for their observers to find.
add_library(tests_planted STATIC chaos/planted.cpp chaos/relays.cpp)
troupe_unity(tests_planted "")
target_link_libraries(tests_planted PUBLIC tests_whole)
add_executable(simulation_chaos chaos/main.cpp chaos/trial.cpp chaos/api_door.cpp chaos/agents.cpp chaos/bodies.cpp)
troupe_unity(simulation_chaos "")
target_link_libraries(simulation_chaos PRIVATE tests_planted actors_chaos_agent chaos_run chaos_observers chaos_report)
add_test(NAME simulation_chaos COMMAND simulation_chaos mixed --twice)
add_test(NAME simulation_lost_decisions
  COMMAND simulation_chaos ${CMAKE_CURRENT_SOURCE_DIR}/chaos/lost-decisions.yaml --seed 1)
# The other bugs take several seeds: tests/scripts.toml has a long test of all.
foreach(bug unflushed-log stale-read lost-event hasty-replicaset forceful-statefulset hasty-kubelet)
  add_test(NAME simulation_finds_${bug} COMMAND simulation_chaos --bug ${bug} --seeds 1..20)
endforeach()

# Work follows change: one story in a small and a large cluster.
add_executable(simulation_growth
  growth/main.cpp growth/verdict.cpp growth/story.cpp growth/node_parts.cpp growth/ledger.cpp growth/counted_new.cpp)
troupe_unity(simulation_growth growth/counted_new.cpp)
target_link_libraries(simulation_growth PRIVATE
  tests_whole actors_names actors_network actors_usage nlohmann_json::nlohmann_json)
add_test(NAME simulation_growth COMMAND simulation_growth)
add_test(NAME simulation_finds_planted_scan COMMAND simulation_growth --plant --axis services)

foreach(target tests_planted simulation_chaos simulation_growth) # their time goes by elsewhere
  target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-O1>)
endforeach()

foreach(target tests_cluster tests_seeds tests_whole tests_planted simulation simulation_whole simulation_chaos
    simulation_growth)
  troupe_precompiled(${target} actors_pch)
endforeach()

troupe_test(simulation_etcd_bugs PCH SOURCES etcd_bugs_test.cpp USES tests_cluster store_watch)
