// A support bundle while it is gathered, within its bounds, and as an archive.
#pragma once

#include "actors/main/bundle/redactor.hpp"
#include "config/base/clock.hpp"
#include "config/base/result.hpp"

#include <nlohmann/json.hpp>

#include <map>

namespace troupe::bundle {

inline constexpr std::size_t longest_log = 4U << 20; // bytes; its end is kept
inline constexpr std::size_t most_bytes = 64U << 20; // of all files, before compression

class contents {
public:
  /// Gathering ends after `within`.
  explicit contents(duration within) : end_(std::chrono::steady_clock::now() + within) {}

  /// For one step: `wanted`, or less near the end. Fails with timeout after it.
  result<duration> time_for(duration wanted) const;

  /// Each notes a failure, or that the bundle is full, in missing.txt. Names have plain characters
  /// and at most 99 bytes afterwards.
  void add_log(const std::string& name, const result<std::string>& text);
  void add_tree(const std::string& name, result<nlohmann::json> tree);
  /// For what holds no secret: it is taken as it is.
  void add_plain(const std::string& name, const result<std::string>& text);
  void miss(const std::string& what, const std::string& why);

  redactor secrets;

  /// One line for each thing that is missing.
  std::string missing() const;
  /// tar and gzip, with everything below the folder troupe-support/. Secrets are taken out here.
  result<std::string> pack(instant now) const;

private:
  bool has_room(const std::string& name, std::size_t bytes);

  std::chrono::steady_clock::time_point end_;
  std::size_t bytes_ = 0;
  std::map<std::string, std::string> logs_;
  std::map<std::string, std::string> plain_;
  std::map<std::string, nlohmann::json> trees_;
  std::string missing_;
};

} // namespace troupe::bundle
