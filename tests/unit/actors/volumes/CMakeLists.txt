troupe_test(unit_actors_volumes PCH
  SOURCES ${PROJECT_SOURCE_DIR}/tests/support/world.cpp controllers_test.cpp node_test.cpp sizes_test.cpp csi_test.cpp
  USES actors_controllers_shell kubelet_disks runtime_disks config_codec)
