// RocksDB's files on a disk that others fill too: nothing is written before its room is reserved.
#include "store/kv/patient_files.hpp"
#include "temporary.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <thread>

namespace troupe::store {
namespace {

using namespace std::chrono_literals;
using rocksdb::FileOptions;
using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;
using rocksdb::Slice;

/// A disk whose free bytes are others' a moment after they were seen: the first `refusals` orders
/// to reserve or to make a file find no room.
class contended_disk final : public rocksdb::FileSystemWrapper {
public:
  explicit contended_disk(int refusals)
      : FileSystemWrapper(rocksdb::FileSystem::Default()), refusals_(refusals) {}
  const char* Name() const override { return "contended_disk"; }

  IOStatus NewWritableFile(const std::string& path, const FileOptions& how,
                           std::unique_ptr<rocksdb::FSWritableFile>* out,
                           IODebugContext* debug) override {
    if (refuses())
      return IOStatus::NoSpace("no room for a file");
    auto status = target()->NewWritableFile(path, how, out, debug);
    if (status.ok())
      *out = std::make_unique<contended_file>(std::move(*out), *this);
    return status;
  }

  std::atomic<std::uint64_t> unreserved{0}; // bytes written without
  bool full = false;                        // every write fails

private:
  class contended_file final : public rocksdb::FSWritableFileOwnerWrapper {
  public:
    contended_file(std::unique_ptr<rocksdb::FSWritableFile> of, contended_disk& disk)
        : FSWritableFileOwnerWrapper(std::move(of)), disk_(disk) {}
    IOStatus Allocate(std::uint64_t from, std::uint64_t bytes, const IOOptions&,
                      IODebugContext*) override {
      if (disk_.refuses())
        return IOStatus::NoSpace("no room to reserve");
      reserved_ = std::max(reserved_, from + bytes);
      return IOStatus::OK();
    }
    using FSWritableFileOwnerWrapper::Append;
    IOStatus Append(const Slice& data, const IOOptions& how, IODebugContext* debug) override {
      written_ += data.size();
      if (written_ > reserved_)
        disk_.unreserved += data.size();
      return disk_.full ? IOStatus::NoSpace("no room") : target()->Append(data, how, debug);
    }

  private:
    contended_disk& disk_;
    std::uint64_t reserved_ = 0;
    std::uint64_t written_ = 0;
  };

  bool refuses() { return refusals_ > 0 && refusals_-- > 0; }
  std::atomic<int> refusals_;
};

std::uint64_t plenty(const std::string&) { return 1U << 30U; }

TEST_CASE("patient files: room that is gone between the look and the write is waited for") {
  temporary_directory where;
  auto disk = std::make_shared<contended_disk>(3);
  auto waits = std::make_shared<patience>(plenty, 1ms);
  auto files = patient_files(waits, disk);
  std::unique_ptr<rocksdb::FSWritableFile> file;
  const auto& system = files->GetFileSystem();
  REQUIRE(system->NewWritableFile(where.path() + "/rows", {}, &file, nullptr).ok());
  for (int i = 0; i < 3; ++i)
    REQUIRE(file->Append(Slice{"12345678"}, {}, nullptr).ok());
  CHECK(disk->unreserved == 0);
  CHECK(file->GetFileSize({}, nullptr) == 24);
  CHECK_FALSE(waits->short_of_room());
}

TEST_CASE("patient files: the diary loses lines on a full disk, and goes on afterwards") {
  temporary_directory where;
  auto disk = std::make_shared<contended_disk>(0);
  auto files = patient_files(std::make_shared<patience>(plenty, 1ms), disk);
  std::shared_ptr<rocksdb::Logger> diary;
  REQUIRE(files->NewLogger(where.path() + "/LOG", &diary).ok());
  for (const bool full : {true, true, false}) {
    disk->full = full;
    rocksdb::Error(diary, "%s", full ? "lost" : "kept");
    diary->Flush();
  }
  std::string text;
  REQUIRE(rocksdb::ReadFileToString(files.get(), where.path() + "/LOG", &text).ok());
  CHECK(text.ends_with("kept\n"));
  CHECK(text.find("lost") == std::string::npos);
}

TEST_CASE("patient files: at the end nobody waits any more, and what has no room says so") {
  temporary_directory where;
  auto waits = std::make_shared<patience>(plenty, 1ms);
  auto files = patient_files(waits, std::make_shared<contended_disk>(1'000'000'000));
  std::unique_ptr<rocksdb::FSWritableFile> file;
  IOStatus status;
  std::thread writer{[&] {
    status = files->GetFileSystem()->NewWritableFile(where.path() + "/rows", {}, &file, nullptr);
  }};
  waits->end();
  writer.join();
  CHECK(status.IsNoSpace());
  CHECK(file == nullptr);
}

} // namespace
} // namespace troupe::store
