// What the readers of JSON and YAML tell of keys that stand twice.
#pragma once

#include "config/schema/walk.hpp"

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::codec {

/// Where a reader stands, and the first 100 paths at which it met a key again.
class duplicate_keys {
public:
  /// Null: nobody wants to know.
  explicit duplicate_keys(std::vector<std::string>* to) : to_(to) {}

  /// The key must stay valid until leave().
  void enter(std::string_view key) { steps_.push_back({key, 0}); }
  void enter(std::size_t index) { steps_.push_back({{}, index}); }
  void leave() { steps_.pop_back(); }

  /// The key that was entered last stands twice. A path is cut after about 1,000 bytes.
  void note() {
    constexpr std::size_t most = 100;
    constexpr std::size_t longest = 1000;
    if (to_ == nullptr || to_->size() >= most)
      return;
    std::string path;
    for (const auto& one : steps_) {
      if (path.size() > longest)
        break;
      if (one.key.data() == nullptr)
        path.append("[").append(std::to_string(one.index)).append("]");
      else
        path = schema::join_path(path, one.key.substr(0, longest));
    }
    to_->push_back(std::move(path));
  }

private:
  struct step {
    std::string_view key; // null: an element
    std::size_t index = 0;
  };
  std::vector<std::string>* to_;
  std::vector<step> steps_;
};

} // namespace troupe::codec
