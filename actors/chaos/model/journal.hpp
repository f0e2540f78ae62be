// Where the parts of a run write down what they see.
#pragma once

#include "actors/chaos/model/outcome.hpp"

#include <functional>

namespace troupe::chaos {

class journal {
public:
  /// More events are counted in the last one, except those of faults, phases and invariants.
  static constexpr std::size_t most_events = 100'000;

  void note(event e);
  /// The first break of an invariant stays, and is an event too.
  void broke(std::string invariant, instant at, std::string sentence, std::string object = {});
  /// Neither changes an invariant that is broken.
  void held(std::string invariant, std::string sentence);
  void unchecked(std::string invariant, std::string why);
  /// One request of a series, at the time when it was sent.
  void count(const std::string& series, instant at, bool good);

  /// The first invariant that broke; null: none did. Good until the next change.
  const finding* first_broken() const;
  /// The faults that were in force at some time from `from` to `to`.
  std::vector<blow> blows_between(instant from, instant to) const;

  outcome so_far;
  std::function<void(const event&)> on_event; // may be null

private:
  finding& finding_of(std::string invariant);
  std::uint64_t left_out_ = 0;
};

} // namespace troupe::chaos
