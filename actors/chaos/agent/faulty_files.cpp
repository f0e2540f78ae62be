#include "actors/chaos/agent/faulty_files.hpp"

namespace troupe::chaos {
namespace {

using file_ptr = std::shared_ptr<wal::file>;

class faulty_file final : public wal::file {
public:
  faulty_file(file_ptr real, std::shared_ptr<disk_faults> faults)
      : real_(std::move(real)), faults_(std::move(faults)) {}

  result<void> write_at(std::uint64_t offset, std::string_view bytes) override {
    return real_->write_at(offset, bytes);
  }
  result<std::string> read_at(std::uint64_t offset, std::uint64_t length) const override {
    return real_->read_at(offset, length);
  }
  result<void> sync() override {
    CHECK_RETURN(faults_->before_sync());
    return real_->sync();
  }
  result<std::uint64_t> size() const override { return real_->size(); }

private:
  file_ptr real_;
  std::shared_ptr<disk_faults> faults_;
};

class faulty_layer final : public wal::file_layer {
public:
  faulty_layer(std::shared_ptr<wal::file_layer> real, std::shared_ptr<disk_faults> faults)
      : real_(std::move(real)), faults_(std::move(faults)) {}

  result<file_ptr> open(const std::string& path) override { return wrapped(real_->open(path)); }
  result<file_ptr> create(const std::string& path, std::uint64_t size) override {
    if (faults_->full())
      return failure{.reason = reason::unavailable,
                     .message = "creating " + path + ": a chaos fault has filled the disk"};
    return wrapped(real_->create(path, size));
  }
  result<std::uint64_t> free_bytes(const std::string& path) override {
    return faults_->full() ? result<std::uint64_t>{0} : real_->free_bytes(path);
  }

  result<void> rename(const std::string& from, const std::string& to) override {
    return real_->rename(from, to);
  }
  result<void> remove(const std::string& path) override { return real_->remove(path); }
  result<std::vector<std::string>> list(const std::string& directory) override {
    return real_->list(directory);
  }
  result<void> make_directory(const std::string& path) override {
    return real_->make_directory(path);
  }
  result<void> sync_directory(const std::string& path) override {
    return real_->sync_directory(path);
  }
  result<std::shared_ptr<void>> lock(const std::string& path) override { return real_->lock(path); }

private:
  result<file_ptr> wrapped(result<file_ptr> opened) const {
    if (!opened)
      return opened;
    return file_ptr{std::make_shared<faulty_file>(std::move(*opened), faults_)};
  }

  std::shared_ptr<wal::file_layer> real_;
  std::shared_ptr<disk_faults> faults_;
};

} // namespace

void disk_faults::keep(const std::vector<fault>& in_force) {
  std::lock_guard lock{mutex_};
  bool filled = false;
  slow_ = {};
  broken_ = false;
  for (const auto& f : in_force) {
    filled |= f.kind == fault_kind::fill_disk;
    broken_ |= f.kind == fault_kind::fail_sync;
    if (f.kind == fault_kind::slow_disk)
      slow_ += f.by;
  }
  full_ = filled;
  ill_ = broken_ || slow_ > 0s;
  changed_.notify_all();
}

result<void> disk_faults::before_sync() {
  if (!ill_.load(std::memory_order_relaxed))
    return {};
  std::unique_lock lock{mutex_};
  auto began = std::chrono::steady_clock::now();
  while (!broken_ && std::chrono::steady_clock::now() < began + slow_)
    changed_.wait_until(lock, began + slow_);
  if (broken_)
    return failure{.reason = reason::internal,
                   .message = "syncing the log: a chaos fault made it fail"};
  return {};
}

std::shared_ptr<wal::file_layer> make_faulty_files(std::shared_ptr<wal::file_layer> real,
                                                   std::shared_ptr<disk_faults> faults) {
  return std::make_shared<faulty_layer>(std::move(real), std::move(faults));
}

} // namespace troupe::chaos
