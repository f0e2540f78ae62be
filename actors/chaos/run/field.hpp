// A value of a scenario's file with its line, and the ways to read one. All throw `mistake`.
#pragma once

#include "actors/chaos/model/scenario.hpp"

#include <yaml-cpp/yaml.h>

namespace troupe::chaos {

/// Does not leave read_scenario.
struct mistake {
  int line = 1;
  std::string text;
};

/// "did you mean `leader`?" if one of `known` is near; else empty.
std::string guess(std::string_view word, std::span<const std::string_view> known);

class field {
public:
  /// `line` counts from 1.
  field(std::string key, const YAML::Node& node, int line)
      : key_(std::move(key)), node_(node), line_(line) {}

  [[noreturn]] void refuse(const std::string& why) const;

  bool is_map() const { return node_.IsMap(); }
  /// Refuses what is no map, or has other keys.
  void allow(std::initializer_list<std::string_view> keys) const;
  /// Refuses a key that stands twice in a map at any depth.
  void check_doubles() const;
  std::optional<field> operator[](std::string_view key) const;
  /// Of a list; any other value is a list of one.
  std::vector<field> items() const;

  /// Not empty, at most 1,000 bytes, printable.
  std::string text() const;
  /// The index of its text.
  std::size_t one_of(std::span<const std::string_view> words) const;
  bool flag() const;
  std::uint32_t number(std::uint32_t least, std::uint32_t most) const;
  /// "2%" as 0.02.
  double share() const;
  duration span(duration least, duration most) const;
  /// "3s" or "3s..8s".
  span_range range(duration least, duration most) const;

private:
  std::string scalar(const std::string& wanted) const;
  duration span_in(std::string_view part, duration least, duration most) const;

  std::string key_;
  YAML::Node node_;
  int line_;
};

/// One entry of `faults:`.
fault_rule rule_in(const field& entry);

} // namespace troupe::chaos
