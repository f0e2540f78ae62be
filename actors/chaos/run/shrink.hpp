// Finds a smallest set of a run's faults that still breaks the same invariant (delta debugging).
//
//   shrinker s{faults_done(failed)};
//   while (s.next())
//     s.tell(broke(run with options.only = *s.next(), invariant));
#pragma once

#include "actors/chaos/model/outcome.hpp"

#include <set>

namespace troupe::chaos {

using fault_numbers = std::set<std::uint32_t>;

/// The numbers of the blows that were not skipped.
fault_numbers faults_done(const outcome& of);
/// Whether that invariant is broken in it.
bool broke(const outcome& in, std::string_view invariant);

struct shrink_limits {
  std::uint32_t tries = 2;   // of one set before it counts as harmless; 0 counts as 1
  std::uint32_t repeats = 5; // of the smallest set at the end
  bool operator==(const shrink_limits&) const = default;
};

/// A value. A seed fixes the faults but not the timing, hence the tries and the repeats.
class shrinker {
public:
  /// `failing` broke the invariant once.
  explicit shrinker(fault_numbers failing, shrink_limits limits = {});

  /// The set to run now, which may be empty; none: it is over.
  std::optional<fault_numbers> next() const;
  /// Of the run of next(), which must be there.
  void tell(bool broke_again);

  /// The smallest set so far that broke the invariant. Good at any time, as after an interrupt.
  const fault_numbers& smallest() const { return smallest_; }
  /// Leaving out any one fault of smallest() was tried in vain. The runs that follow repeat it.
  bool minimal() const { return candidates_.empty(); }
  std::uint32_t trials() const { return trials_; }     // runs told of, with the repeats
  std::uint32_t repeated() const { return repeated_; } // runs of the minimal set
  std::uint32_t came_back() const { return came_back_; }
  /// Whole sentences: what is left, and how often the failure came back.
  std::string summary() const;

  bool operator==(const shrinker&) const = default;

private:
  void split(std::size_t parts);

  shrink_limits limits_;
  std::size_t at_first_;
  fault_numbers smallest_;
  std::vector<fault_numbers> candidates_; // the last is next
  std::set<fault_numbers> harmless_;
  std::size_t parts_ = 1;
  std::uint32_t tried_ = 0; // of the next candidate
  std::uint32_t trials_ = 0;
  std::uint32_t repeated_ = 0;
  std::uint32_t came_back_ = 0;
};

/// "1,4,7", as --only takes it; "none" for the empty set.
std::string numbers_text(const fault_numbers& numbers);

} // namespace troupe::chaos
