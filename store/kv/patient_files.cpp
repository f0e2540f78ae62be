#include "store/kv/patient_files.hpp"

#include <limits>
#include <sys/statvfs.h>

namespace troupe::store {
namespace {

using rocksdb::FileOptions;
using rocksdb::IODebugContext;
using rocksdb::IOOptions;
using rocksdb::IOStatus;
using rocksdb::Slice;
using file = std::unique_ptr<rocksdb::FSWritableFile>;

class patient_file final : public rocksdb::FSWritableFileOwnerWrapper {
public:
  patient_file(file of, std::string path, std::shared_ptr<patience> with)
      : FSWritableFileOwnerWrapper(std::move(of)), path_(std::move(path)), with_(std::move(with)) {
    end_ = target()->GetFileSize({}, nullptr);
  }

  IOStatus Append(const Slice& data, const IOOptions& how, IODebugContext* debug) override {
    reserve(data.size(), how, debug);
    return target()->Append(data, how, debug);
  }
  IOStatus Append(const Slice& data, const IOOptions& how, const rocksdb::DataVerificationInfo& sum,
                  IODebugContext* debug) override {
    reserve(data.size(), how, debug);
    return target()->Append(data, how, sum, debug);
  }

private:
  /// Where a file system cannot reserve, the look at its free bytes has to do.
  void reserve(std::uint64_t bytes, const IOOptions& how, IODebugContext* debug) {
    with_->wait(path_, bytes,
                [&] { return !target()->Allocate(end_, bytes, how, debug).IsNoSpace(); });
    end_ += bytes;
  }

  std::string path_;
  std::uint64_t end_ = 0; // of what was appended
  std::shared_ptr<patience> with_;
};

/// RocksDB's diary is written under its locks, so it cannot wait: lines that find no room are lost.
class diary_file final : public rocksdb::FSWritableFileOwnerWrapper {
public:
  using FSWritableFileOwnerWrapper::Append;
  using FSWritableFileOwnerWrapper::FSWritableFileOwnerWrapper;

  IOStatus Append(const Slice& data, const IOOptions& how, IODebugContext* debug) override {
    target()->Append(data, how, debug).PermitUncheckedError();
    return IOStatus::OK();
  }
};

class patient_file_system final : public rocksdb::FileSystemWrapper {
public:
  patient_file_system(const std::shared_ptr<rocksdb::FileSystem>& of,
                      std::shared_ptr<patience> with)
      : FileSystemWrapper(of), with_(std::move(with)) {}

  const char* Name() const override { return "troupe.patient_files"; }

  IOStatus NewLogger(const std::string& path, const IOOptions& how,
                     std::shared_ptr<rocksdb::Logger>* out, IODebugContext* debug) override {
    // NOLINTNEXTLINE(bugprone-parent-virtual-call): this one opens its file through us
    return FileSystem::NewLogger(path, how, out, debug);
  }
  IOStatus NewWritableFile(const std::string& path, const FileOptions& how, file* out,
                           IODebugContext* debug) override {
    return make([&] { return target()->NewWritableFile(path, how, out, debug); }, path, out);
  }
  IOStatus ReopenWritableFile(const std::string& path, const FileOptions& how, file* out,
                              IODebugContext* debug) override {
    return make([&] { return target()->ReopenWritableFile(path, how, out, debug); }, path, out);
  }
  IOStatus ReuseWritableFile(const std::string& path, const std::string& old,
                             const FileOptions& how, file* out, IODebugContext* debug) override {
    return make([&] { return target()->ReuseWritableFile(path, old, how, out, debug); }, path, out);
  }

private:
  template <class Try> IOStatus make(Try once, const std::string& path, file* out) {
    IOStatus status;
    with_->wait(path.substr(0, path.rfind('/')), 0, [&] {
      status = once();
      return !status.IsNoSpace();
    });
    if (status.ok() && path.ends_with("/LOG"))
      *out = std::make_unique<diary_file>(std::move(*out));
    else if (status.ok())
      *out = std::make_unique<patient_file>(std::move(*out), path, with_);
    return status;
  }

  std::shared_ptr<patience> with_;
};

} // namespace

room_of free_room() {
  return [](const std::string& path) {
    struct statvfs about {};
    if (::statvfs(path.c_str(), &about) != 0)
      return std::numeric_limits<std::uint64_t>::max(); // the write itself says what is wrong
    return static_cast<std::uint64_t>(about.f_bavail) * about.f_frsize;
  };
}

void patience::wait(const std::string& path, std::uint64_t bytes,
                    const std::function<bool()>& take) {
  auto wanted = bytes + margin;
  auto got = [&] { return room_(path) >= wanted && take(); };
  if (got())
    return;
  std::unique_lock guard{lock_};
  ++waiting_;
  while (!over_) {
    wanted_at_ = path;
    wanted_ = wanted;
    ended_.wait_for(guard, look_every_);
    guard.unlock();
    auto done = got();
    guard.lock();
    if (done) {
      --waiting_;
      return;
    }
  }
  --waiting_;
  guard.unlock();
  static_cast<void>(take()); // what finds no room says so itself
}

void patience::end() {
  std::lock_guard guard{lock_};
  over_ = true;
  ended_.notify_all();
}

bool patience::short_of_room() const {
  std::lock_guard guard{lock_};
  return waiting_ > 0 && room_(wanted_at_) < wanted_;
}

std::unique_ptr<rocksdb::Env> patient_files(std::shared_ptr<patience> with,
                                            const std::shared_ptr<rocksdb::FileSystem>& of) {
  return rocksdb::NewCompositeEnv(std::make_shared<patient_file_system>(of, std::move(with)));
}

} // namespace troupe::store
