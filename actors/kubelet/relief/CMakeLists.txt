# Image collection, and eviction for lack of disk space, inodes or process ids.
troupe_module(actors_kubelet_relief
  SOURCES plan.cpp measure.cpp round.cpp warden.cpp
  USES actors_kubelet)
