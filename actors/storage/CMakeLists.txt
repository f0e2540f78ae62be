troupe_module(actors_storage
  SOURCES replica.cpp perform.cpp letters.cpp writer.cpp apply.cpp proposals.cpp reads.cpp snapshots.cpp upkeep.cpp
          membership.cpp returning.cpp elections.cpp generation.cpp gathering.cpp
          hub.cpp raw.cpp raw_lister.cpp raw_watch.cpp types.cpp open.cpp installed_mark.cpp identity.cpp restore.cpp recover.cpp health.cpp disk.cpp versions.cpp
  USES actors_kernel store_base store_raft store_wal store_mvcc store_machine store_watch store_kv)
troupe_module(actors_storage_disk SOURCES open_disk.cpp USES actors_storage store_kv_rocksdb)
add_subdirectory(etcd)
