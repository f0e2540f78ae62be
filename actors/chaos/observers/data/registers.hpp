// The judge of "linearizable": keeps the histories of a few ConfigMaps that all clients share.
// Pure.
//
// A key takes a bounded number of operations, is judged when the last of them has ended, and is
// forgotten; a new key takes its place. Times are since the run began.
#pragma once

#include "actors/chaos/observers/data/config_maps.hpp"
#include "actors/chaos/observers/data/linearizability.hpp"

namespace troupe::chaos::data {

class registers {
public:
  static constexpr std::size_t most_operations = 300, most_unknown = 12; // of a key, about
  static constexpr duration longest_use = 10s;                           // of a key

  struct counts {
    std::uint64_t keys = 0, operations = 0, unknown = 0; // of the keys that are linearizable
    std::uint64_t undecided = 0;                         // keys
  };
  struct retired {
    std::string name;
    judgement wrong{};
    duration at{}; // when that could first be known
  };

  /// `places`: keys in use at a time, at least 1. `max_steps` bounds the search in one key.
  explicit registers(std::size_t places, std::uint64_t max_steps = 200'000);
  std::size_t places() const { return in_use_.size(); }

  /// An operation begins on the key at `place`. Gives what was last seen of it; value 0: nothing.
  item begin(std::size_t place, duration now);
  /// It has ended. `op`: nothing if it did nothing and learned nothing; `found`: what it saw or
  /// made. Gives the key if that was its last operation.
  std::optional<retired> end(const std::string& name, std::optional<check::operation> op,
                             const std::optional<item>& found);
  /// Judges the keys that are left. No operation may be under way.
  std::vector<retired> close();

  const counts& counted() const { return counted_; }
  std::size_t size() const { return keys_.size(); }

private:
  struct key {
    item seen;
    duration since{};
    std::vector<check::operation> history{};
    std::size_t under_way = 0, unknown = 0;
    bool spent = false; // no more operations begin
  };

  retired judge(const key& k);

  std::vector<std::string> in_use_; // by place; empty: the next operation there makes a key
  std::map<std::string, key> keys_;
  std::uint64_t names_ = 0;
  std::uint64_t max_steps_;
  counts counted_;
};

} // namespace troupe::chaos::data
