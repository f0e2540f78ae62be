// What a search of the trace asks for, and whether a message or a block can answer it.
#pragma once

#include "actors/kernel/trace/asker.hpp"
#include "actors/trace/block.hpp"
#include "actors/trace/words.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::traces {

/// As the trace has it in memory, and who asked.
struct message : kernel::trace::event {
  kernel::trace::asker asked_by;
};

/// Empty fields match everything; all that are given must match.
struct query {
  std::string object; // KIND/NAME or KIND/NAMESPACE/NAME: concerns()
  std::string actor;  // sender or receiver is this one or below it
  std::string type;
  std::string user; // who asked for it from outside
  std::optional<instant> since;
  std::optional<instant> until;
  std::optional<instant> back_to; // a chain leaves out what had ended before
  duration longer_than{}; // its handling
  std::optional<kernel::trace::outcome> outcome;
  std::vector<cause_id> ids;       // one of these; in order
  std::vector<cause_id> caused_by; // by one of these; in order
  std::size_t limit = 10'000;      // the newest
};

/// Whether a recorded object is what somebody calls KIND/NAME or KIND/NAMESPACE/NAME; the kind
/// singular, plural or CamelCase. An object that was cut matches by what is left of it.
bool concerns(std::string_view object, std::string_view wanted);

bool matches(const message& m, const query& q);

/// Tells blocks that surely hold nothing. Made once for a search.
class sieve {
public:
  explicit sieve(const query& q);
  /// By times, ids, durations and outcomes.
  bool in_range(const block_head& head) const;
  bool asks_words() const { return !all_of_.empty() || !one_of_.empty(); }
  bool has_words(const block_head& head) const;

private:
  const query& q_;
  std::vector<word> all_of_; // each must be there
  std::vector<std::vector<word>> one_of_;
};

/// The messages of a block that match, in its order.
void select(const block_head& head, const block& from, const query& q, std::vector<message>& to);

} // namespace troupe::traces
