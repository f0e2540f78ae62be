// Views as a replica makes them, with derived indexes, and the same views without: those are
// scanned, and so are the oracle.
#pragma once

#include "config/base/effort.hpp"
#include "store/base/resident.hpp"
#include "tests/support/memory_store.hpp"

namespace troupe::support {

class indexed_store {
public:
  void put(const std::string& key, const std::string& value) {
    records_.put(store::make_record({.key = key, .value = value, .modified = ++at_}));
  }
  void erase(const std::string& key) {
    records_.erase(key);
    ++at_;
  }
  /// Takes the changes that `other` has had since the last call.
  void follow(const memory_store& other) {
    for (; followed_ < other.changes().size(); ++followed_) {
      const auto& c = other.changes()[followed_];
      c.now ? records_.put(c.now) : records_.erase(c.key());
    }
    at_ = other.at();
  }
  store::view_ptr view() { return last_ = store::make_view(records_, at_, last_); }

private:
  store::record_index records_;
  revision at_{};
  std::size_t followed_ = 0;
  store::view_ptr last_;
};

class scanned_view final : public store::view {
public:
  explicit scanned_view(store::view_ptr of) : of_(std::move(of)) {}
  revision at() const override { return of_->at(); }
  store::record_ptr get(std::string_view key) const override { return of_->get(key); }
  void scan(const store::range& r,
            const std::function<bool(const store::record_ptr&)>& visit) const override {
    of_->scan(r, visit);
  }
  std::uint64_t count(std::string_view prefix) const override { return of_->count(prefix); }

private:
  store::view_ptr of_;
};

inline store::view_ptr scanned(store::view_ptr of) {
  return std::make_shared<scanned_view>(std::move(of));
}

/// Objects that `work` visits, and each hundred bytes that it parses.
template <class Work> std::uint64_t effort_of(const Work& work) {
  auto before = effort::spent;
  work();
  return effort::spent.visited - before.visited + (effort::spent.parsed - before.parsed) / 100;
}

} // namespace troupe::support
