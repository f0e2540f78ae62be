# Each bench is a program of its own; run them from a release build.
foreach(part scheduler_core pipeline custom_rules raft trace_search wal)
  add_subdirectory(${part})
endforeach()
