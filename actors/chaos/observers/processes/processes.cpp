// The observers of the processes: they look at the run's pictures.
#include "actors/chaos/model/span.hpp"
#include "actors/chaos/observers/all.hpp"
#include "actors/chaos/observers/processes/deaths.hpp"
#include "actors/chaos/observers/processes/leaks.hpp"

namespace troupe::chaos::processes {
namespace {

/// Elections, restarts, and whether all are back.
class roll_call final : public observer {
public:
  explicit roll_call(stage& s) : stage_(s) {}

  void prepare(then<void> done) override {
    survey();
    done({});
  }

  void begin() override { begun_ = true; }
  void calm() override { awaited_ = 2; } // the first may have been asked for before

  std::string unrest() const override {
    if (!seen_ || awaited_ > 0 || stage_.world.now() - *seen_ > 5s)
      return "no master tells of the processes" + (trouble_.empty() ? "" : ": " + trouble_);
    return unrest_;
  }

  void see(const picture& now) override {
    const auto at = stage_.world.now();
    if (!now.leader.empty() && now.term >= term_ && (now.term != term_ || now.leader != leader_)) {
      term_ = now.term;
      leader_ = now.leader;
      stage_.journal.note({.lane = lane::election,
                           .at = at,
                           .text = leader_ + " leads in term " + std::to_string(term_),
                           .actor = leader_});
    }
    for (const auto& r : deaths_.see(now, at)) {
      ++(r.actor ? actor_restarts_ : process_restarts_);
      stage_.journal.note(
        {.lane = lane::restart,
         .at = at,
         .text = name_of(r) + " is started again" + (r.why.empty() ? "" : ": " + r.why),
         .actor = name_of(r)});
      if (!deaths_.explain(r, stage_.journal.so_far.blows))
        blame(r);
    }
    take_roll(now, at);
  }

  void judge(std::function<void()> done) override {
    if (!seen_)
      stage_.journal.unchecked(name, "No master told of the processes.");
    else if (process_restarts_ + actor_restarts_ == 0)
      stage_.journal.held(name, "No process and no actor was seen to restart.");
    else
      stage_.journal.held(name, "The faults explain all restarts: "
                                  + std::to_string(process_restarts_) + " of processes and "
                                  + std::to_string(actor_restarts_) + " of actors.");
    done();
  }

private:
  static constexpr const char* name = "no-stray-death";

  static std::string name_of(const restart& r) {
    return r.process + (r.actor ? "/" + *r.actor : "");
  }

  /// Until the run brings the pictures.
  void survey() {
    if (begun_)
      return;
    stage_.world.survey(true, [this](const result<picture>& now) {
      trouble_ = now ? "" : now.error().message;
      if (now && !begun_) {
        deaths_ = {}; // what happens before the first fault is not the run's matter
        deaths_.see(*now, stage_.world.now());
        take_roll(*now, stage_.world.now());
      }
      stage_.world.after(500ms, [this] { survey(); });
    });
  }

  void take_roll(const picture& now, instant at) {
    seen_ = at;
    awaited_ -= awaited_ > 0 ? 1 : 0;
    unrest_ = now.leader.empty() ? "no master leads" : "";
    std::size_t present = 0;
    for (const auto& p : now.processes) {
      if (!begun_ && p.silent.empty())
        expected_.insert(p.name);
      if (!expected_.contains(p.name))
        continue;
      ++present;
      if (!p.silent.empty())
        unrest_ = p.name + " is silent: " + p.silent;
      else if (!p.faults.empty())
        unrest_ = "a fault is in force: " + describe(p.faults.front());
    }
    if (present < expected_.size())
      for (const auto& one : expected_)
        if (now.find(one) == nullptr)
          unrest_ = one + " is gone";
  }

  void blame(const restart& r) {
    auto& journal = stage_.journal;
    journal.broke(name, r.before,
                  (r.actor ? "The actor " : "The process ") + name_of(r) + " died between "
                    + span_text(std::max<duration>(r.after - journal.so_far.began, 0s)) + " and "
                    + span_text(r.before - journal.so_far.began) + ", and no fault explains it. "
                    + (r.actor ? "The reason: " + r.why + "." : "Its log says why."));
  }

  stage& stage_;
  deaths deaths_;
  std::set<std::string> expected_; // those that answered before the first fault
  std::string leader_;
  std::uint64_t term_ = 0;
  std::size_t process_restarts_ = 0, actor_restarts_ = 0;
  std::optional<instant> seen_; // the last picture
  int awaited_ = 0;             // pictures, before one counts
  std::string unrest_, trouble_;
  bool begun_ = false;
};

class leak_watch final : public observer {
public:
  explicit leak_watch(stage& s) : stage_(s) {}

  void calm() override { calm_ = true; }

  void see(const picture& now) override {
    if (calm_)
      last_ = now;
    else
      note(leaks_.see(now, stage_.world.now() - stage_.journal.so_far.began));
  }

  void judge(std::function<void()> done) override {
    note(leaks_.close(last_));
    const auto& n = leaks_.counted();
    if (!n.measured)
      stage_.journal.unchecked(name, "The processes do not tell what they hold.");
    else if (n.stretches == 0)
      stage_.journal.unchecked(
        name, "No process was seen for long enough in one life and without a fault.");
    else
      stage_.journal.held(
        name, "In " + std::to_string(n.stretches) + (n.stretches == 1 ? " stretch" : " stretches")
                + " of one life and role, low-water marks rose by at most "
                + amount_text(leaks::memory, n.growth[leaks::memory]) + ", "
                + amount_text(leaks::descriptors, n.growth[leaks::descriptors]) + " and "
                + amount_text(leaks::threads, n.growth[leaks::threads])
                + ". Long enough for a trend: " + std::to_string(n.trends)
                + " for descriptors and threads (1 minute), " + std::to_string(n.memory_trends)
                + " for memory (21 minutes). The others only had wide bounds.");
    done();
  }

private:
  static constexpr const char* name = "no-leak";

  void note(const std::optional<leaks::leak>& found) {
    if (found)
      stage_.journal.broke(name, stage_.world.now(), found->sentence);
  }

  stage& stage_;
  leaks leaks_;
  picture last_;
  bool calm_ = false;
};

} // namespace
} // namespace troupe::chaos::processes

namespace troupe::chaos {

void add_process_observers(stage& s, observers& to) {
  to.push_back(std::make_unique<processes::roll_call>(s));
  to.push_back(std::make_unique<processes::leak_watch>(s));
}

} // namespace troupe::chaos
