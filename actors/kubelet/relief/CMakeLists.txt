# Image collection; eviction for lack of disk space, inodes or process ids; the machine's shutdown.
troupe_module(actors_kubelet_relief
  SOURCES plan.cpp measure.cpp round.cpp warden.cpp closing.cpp shutdown.cpp
  USES actors_kubelet runtime_disks)
