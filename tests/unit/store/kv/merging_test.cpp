// How RocksDB's files are merged.
#include "config/base/random.hpp"
#include "store/kv/rocksdb_engine.hpp"
#include "tests/unit/store/kv/temporary.hpp"
#include "tests/unit/store/kv/write.hpp"

#include <doctest/doctest.h>
#include <rocksdb/db.h>

#include <fstream>

namespace troupe::store {
namespace {

constexpr std::size_t scattered_row_bytes = 1000;

/// Rows that do not compress, at keys all over the store.
void write_scattered(engine& to, std::uint64_t first, std::uint64_t count) {
  for (auto i = first; i < first + count; ++i) {
    random_source chance{i};
    std::string value;
    while (value.size() < scattered_row_bytes)
      value.push_back(static_cast<char>(chance.below(256)));
    write_batch batch;
    batch.put("k" + std::to_string(chance()), value);
    write(to, batch);
  }
  REQUIRE(to.flush());
}

std::uint64_t rows_in(const engine& of) {
  std::uint64_t out = 0;
  auto reader = of.read();
  for (auto cursor = reader->walk({}, {}); cursor->valid(); cursor->next())
    ++out;
  return out;
}

/// By this process; 0 where the kernel does not count.
std::uint64_t bytes_written() {
  std::ifstream in{"/proc/self/io"};
  std::uint64_t count = 0;
  for (std::string name; in >> name >> count;)
    if (name == "wchar:")
      return count;
  return 0;
}

TEST_CASE("rocksdb engine: scattered rows are written only a few times") {
  temporary_directory where;
  auto rows = open_rocksdb({.directory = where.path(), .write_buffer_bytes = 64U << 10U});
  REQUIRE(rows);
  constexpr std::uint64_t count = 8000;
  auto before = bytes_written();
  write_scattered(**rows, 0, count);
  CHECK(bytes_written() - before < 6 * count * scattered_row_bytes);
  CHECK(rows_in(**rows) == count);
}

TEST_CASE("rocksdb engine: its files may be merged by levels in between, as earlier releases do") {
  temporary_directory where;
  const rocksdb_options how{.directory = where.path(), .write_buffer_bytes = 64U << 10U};
  constexpr std::uint64_t count = 2000;
  for (std::uint64_t round = 1; round <= 2; ++round) {
    {
      auto rows = open_rocksdb(how);
      REQUIRE(rows);
      write_scattered(**rows, round * count, count);
      CHECK(rows_in(**rows) == round * count);
    }
    rocksdb::Options by_levels;
    by_levels.level_compaction_dynamic_level_bytes = true;
    rocksdb::DB* opened = nullptr;
    REQUIRE(rocksdb::DB::Open(by_levels, how.directory + "/generation-1", &opened).ok());
    const std::unique_ptr<rocksdb::DB> db{opened};
    CHECK(db->CompactRange({}, nullptr, nullptr).ok());
  }
}

} // namespace
} // namespace troupe::store
