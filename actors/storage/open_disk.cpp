// The real drivers under a replica; apart, so that the simulation links no RocksDB.
#include "actors/storage/open_disk.hpp"

#include "actors/storage/generation.hpp"
#include "actors/storage/recover.hpp"
#include "actors/storage/restore.hpp"
#include "store/kv/rocksdb_engine.hpp"

#include <algorithm>
#include <filesystem>
#include <sys/stat.h>

namespace troupe::storage {
namespace {

result<std::unique_ptr<store::engine>> open_rows(const store_options& o) {
  store::rocksdb_options rows;
  rows.directory = o.directory + "/state";
  rows.remembered = "fv"; // the machine's facts, and versions (store/mvcc/rows.hpp)
  return store::open_rocksdb(rows);
}

/// Of the newest file in the log's directory.
std::optional<instant> last_written(const std::string& log) {
  std::optional<instant> out;
  std::error_code none;
  for (const auto& file : std::filesystem::directory_iterator{log, none}) {
    struct stat about {};
    if (file.path().extension() != ".log" || ::stat(file.path().c_str(), &about) != 0)
      continue;
    instant when{std::chrono::seconds{about.st_mtim.tv_sec}
                 + std::chrono::nanoseconds{about.st_mtim.tv_nsec}};
    out = std::max(out.value_or(when), when);
  }
  return out;
}

/// The store of a member whose process does not run.
struct stopped {
  opened_store store;
  survivor found;
};
result<stopped> open_stopped(const recover_options& o) {
  auto what = "recover " + o.store.directory + ": ";
  auto files = wal::posix_files();
  OR_RETURN(auto known, load_identity(*files, o.store.directory));
  auto generation = known.value_or(store_identity{}).generation;
  auto log = log_directory(o.store.directory, generation);
  if (!known && !std::filesystem::exists(log))
    return failure{.reason = reason::invalid, .message = what + "there is no store"};
  for (const auto& held : {log, log_directory(o.store.directory, generation + 1)}) {
    if (std::filesystem::exists(held) && !files->lock(held + "/lock")) // the next, if it is damaged
      return failure{.reason = reason::conflict,
                     .message = what + "its master runs; stop it first"};
  }
  auto when = last_written(log);
  OR_RETURN(auto opened, open_store(o.store));
  auto found = look_at(opened, o);
  if (found.last.index == log_index{})
    return failure{.reason = reason::invalid,
                   .message = what + "it holds nothing; it joined and never got the data"};
  found.when = when;
  return stopped{std::move(opened), std::move(found)};
}

} // namespace

result<survivor> look_at_survivor(const recover_options& o) {
  OR_RETURN(auto of, open_stopped(o));
  return std::move(of.found);
}

result<survivor> recover_alone(const recover_options& o) {
  OR_RETURN(auto of, open_stopped(o));
  CHECK_RETURN(recover_alone(of.store, o));
  CHECK_RETURN(of.store.log->close());
  return std::move(of.found);
}

result<opened_store> open_store(const store_options& o) { return open_disk(o, wal::posix_files()); }

result<opened_store> open_disk(const store_options& o, std::shared_ptr<wal::file_layer> files) {
  CHECK_RETURN(files->make_directory(o.directory));
  OR_RETURN(auto identity, load_identity(*files, o.directory)); // before RocksDB touches anything
  (void)identity;
  OR_RETURN(auto engine, open_rows(o));
  return open_store(o, std::move(files), std::move(engine), {});
}

result<restored> restore_store(const restore_options& o) {
  namespace fs = std::filesystem;
  auto files = wal::posix_files();
  OR_RETURN(auto snapshot, files->open(o.snapshot));
  if (fs::exists(o.store.directory))
    return failure{.reason = reason::conflict,
                   .message = "restore into " + o.store.directory + ": there is a store already"};
  CHECK_RETURN(files->make_directory(o.store.directory));
  auto done = [&]() -> result<restored> {
    OR_RETURN(auto rows, open_rows(o.store));
    return restore_store(o, files, *rows, *snapshot);
  }();
  std::error_code ignored; // the failure is what the caller needs to know
  if (!done)
    fs::remove_all(o.store.directory, ignored);
  return done;
}

} // namespace troupe::storage
