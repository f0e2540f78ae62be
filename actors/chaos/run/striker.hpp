// Does the faults of a schedule, one order at a time, and writes them into the journal.
#pragma once

#include "actors/chaos/model/observer.hpp"
#include "actors/chaos/run/victims.hpp"

#include <list>
#include <map>

namespace troupe::chaos {

class striker {
public:
  /// A fault that cannot be done at its time is tried for so long, and then skipped.
  static constexpr duration patience = 10s;

  striker(stage& on, std::vector<planned_fault> plan, std::string spare)
      : stage_(on), plan_(std::move(plan)), spare_(std::move(spare)) {}

  /// The newest picture, and when it was asked for.
  void see(picture now, instant asked);
  /// The plan's times count from now.
  void begin();
  /// No further fault begins.
  void halt();

  /// No order is under way, and none will follow.
  bool is_through() const;
  /// When the last of its faults ends by itself; at the earliest, when it began.
  instant last_end() const { return last_end_; }
  /// Faults that their victims confirmed.
  std::size_t done() const { return done_; }
  /// The last reason why a fault was not done.
  const std::string& obstacle() const { return obstacle_; }
  /// Why no fault can be done at all, as without the permission; empty: nothing says so.
  const std::string& refusal() const { return refusal_; }
  /// Names a rule that had its turn and never found a victim, as after a typing error; or empty.
  std::string without_victim() const;
  /// Gives `faults-done` its finding, which names the rules that never struck. Without
  /// `all_rules`, only those that had their turn.
  void judge(bool all_rules);

private:
  struct due_fault {
    planned_fault planned;
    instant next_try{};
    std::string why{}; // the last try failed
  };
  /// A fault that the newest picture may not show yet.
  struct recent_fault {
    fault what;
    instant until{};
  };
  struct tally {
    std::size_t done = 0;
    std::string why{}; // the last one was not done
  };

  void tick();
  void pump();
  picture known() const;
  void attempt();
  void send(result<victims> chosen);
  void answered(const victims& sent, const std::vector<result<void>>& answers);
  void put_off(std::string why);
  void skip(const due_fault& which);

  stage& stage_;
  std::vector<planned_fault> plan_;
  std::string spare_;
  std::size_t next_ = 0; // of plan_
  std::list<due_fault> due_;
  std::optional<due_fault> at_hand_;
  picture picture_;
  instant pictured_{};
  std::vector<recent_fault> recent_;
  instant began_{};
  instant last_end_{};
  bool halted_ = false;
  std::map<std::size_t, tally> rules_; // those that were due
  std::size_t done_ = 0;
  std::size_t skipped_ = 0;
  std::size_t unconfirmed_ = 0;
  std::string obstacle_;
  std::string refusal_;
};

} // namespace troupe::chaos
