troupe_module(runtime_disks
  SOURCES driver.cpp simulated.cpp directories.cpp ledger.cpp nfs.cpp ownership.cpp
          layout.cpp quota.cpp survey.cpp usage.cpp
  USES runtime_host runtime_csi)
