troupe_test(unit_config_pki
  SOURCES certificate_test.cpp cluster_test.cpp files_test.cpp key_test.cpp tls_test.cpp
  ALONE tls_test.cpp cluster_test.cpp
  USES config_pki config_codec)
