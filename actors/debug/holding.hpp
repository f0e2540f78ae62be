// Which messages to one actor are held, and what becomes of each. Pure: messages are numbers here,
// and times are those of a steady clock.
#pragma once

#include "actors/debug/order.hpp"
#include "actors/kernel/debug/envelope.hpp"

#include <map>
#include <vector>

namespace troupe::debug {

/// What is to be done with a message, in this order.
struct fate {
  enum class kind : std::uint8_t { pass, drop, copy };
  kind what = kind::pass;
  std::uint64_t id = 0;
  std::uint64_t as = 0; // the id of the copy
  bool operator==(const fate&) const = default;
};

class holding {
public:
  static constexpr std::size_t most_rules = 32;
  struct held {
    kernel::envelope about;
    instant since{};
    instant due{}; // it does not enter by itself before
  };
  struct rule {
    order of; // its count says how many are left
    instant until{};
  };

  /// When more than `room` messages are held, all ends as by resume().
  explicit holding(std::size_t room) : room_(room) {}

  /// The message's id: they count up from 1.
  std::uint64_t arrive(kernel::envelope about, instant now);
  /// Pause, step, resume, drop, delay, duplicate; other verbs do nothing. Fails with not_found (no
  /// such message) or conflict (nothing to step, too many rules), and then changes nothing.
  result<void> obey(const order& o, instant now);
  /// Ends the pause, all rules and all delays.
  void resume();
  /// What was decided since the last call, and what the time has brought.
  std::vector<fate> settle(instant now);

  bool idle() const { return !pause_ends_ && held_.empty() && rules_.empty(); }
  std::optional<instant> pause_ends() const { return pause_ends_; }
  const std::map<std::uint64_t, held>& messages() const { return held_; }
  const std::vector<rule>& rules() const { return rules_; }

private:
  void treat(std::uint64_t id, const order& how, instant now);
  void let_go(std::uint64_t id, fate::kind how);
  result<void> step(std::uint64_t count);

  std::size_t room_;
  std::uint64_t last_ = 0;
  std::optional<instant> pause_ends_;
  std::map<std::uint64_t, held> held_;
  std::vector<rule> rules_;
  std::vector<fate> decided_;
};

} // namespace troupe::debug
