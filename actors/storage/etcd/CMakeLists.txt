# No gRPC: the cluster is an interface here.
troupe_module(actors_storage_etcd
  SOURCES replica.cpp feed.cpp views.cpp writes.cpp leading.cpp masters.cpp past.cpp
  USES actors_storage store_etcd_core)
