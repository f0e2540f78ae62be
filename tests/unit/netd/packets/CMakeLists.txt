# The model of packets, for the tests of all that writes rules.
add_library(tests_packets STATIC packet.cpp kernel.cpp nftables.cpp iptables.cpp oracle.cpp samples.cpp harness.cpp)
troupe_unity(tests_packets "")
target_compile_options(tests_packets PRIVATE -O0)
target_link_libraries(tests_packets PUBLIC netd_model PRIVATE tests_main)
troupe_precompiled(tests_packets tests_pch)
