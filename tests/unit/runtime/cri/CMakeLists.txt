troupe_test(unit_runtime_cri SOURCES client_test.cpp convert_test.cpp identity_test.cpp stall_test.cpp USES runtime_cri)
