// Values under numbers that are never given out again. A value never moves.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

namespace troupe::scheduler {

template <class T> class numbered {
public:
  std::uint32_t add(T value) {
    all_.push_back(std::make_unique<T>(std::move(value)));
    ++held_;
    return static_cast<std::uint32_t>(all_.size() - 1);
  }
  /// Leaves one pointer's worth of memory behind.
  void drop(std::uint32_t id) {
    all_[id].reset();
    --held_;
  }
  [[nodiscard]] bool has(std::uint32_t id) const { return all_[id] != nullptr; }
  T& operator[](std::uint32_t id) { return *all_[id]; }
  const T& operator[](std::uint32_t id) const { return *all_[id]; }

  /// The number that add() gives out next.
  [[nodiscard]] std::uint32_t next() const { return static_cast<std::uint32_t>(all_.size()); }
  [[nodiscard]] std::size_t size() const { return held_; }
  template <class Visit> void each(const Visit& visit) {
    for (const auto& one : all_)
      if (one)
        visit(*one);
  }

private:
  std::vector<std::unique_ptr<T>> all_;
  std::size_t held_ = 0;
};

} // namespace troupe::scheduler
