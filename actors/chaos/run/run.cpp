// The conductor. Each phase begins something and waits for it with a time limit, so a run ends
// whatever the cluster and the observers do.
#include "actors/chaos/run/run.hpp"

#include "actors/chaos/model/span.hpp"
#include "actors/chaos/run/answers.hpp"
#include "actors/chaos/run/fitness.hpp"
#include "actors/chaos/run/room.hpp"
#include "actors/chaos/run/striker.hpp"

#include <algorithm>

namespace troupe::chaos {
namespace {

constexpr duration look_every = 50ms; // at what a phase waits for
constexpr duration survey_every = 500ms;
constexpr duration at_rest_for = 1s;
constexpr duration aftermath = 2s;        // of load after the last fault has ended
constexpr duration without_faults = 10s;  // of load, when `only` is empty
constexpr duration request_within = 30s;  // with its retries
constexpr duration observer_within = 70s; // to judge, or to finish
constexpr duration clean_within = 90s;

class conductor final : public run {
public:
  conductor(world& on, scenario what, run_options with, std::function<void(const outcome&)> ended)
      : world_(on)
      , scenario_(std::move(what))
      , with_(std::move(with))
      , ended_(std::move(ended))
      , room_(on, with_.id, with_.keep)
      , stage_{on, journal_, scenario_, with_.seed, room_.name(), [this] { stop(); }} {
    for (auto& rule : scenario_.faults)
      rule.like.majority = scenario_.majority && with_.majority;
    journal_.so_far = {.id = with_.id,
                       .scenario = scenario_.name,
                       .seed = with_.seed,
                       .began = on.now(),
                       .planned = scenario_.lasts,
                       .repeat = with_.repeat,
                       .console = with_.console};
    journal_.on_event = with_.on_event;
    on.after(0s, [this] { check(); });
  }

  void stop() override {
    out().stopped = out().stopped || !faults_over_;
    if (striker_)
      striker_->halt();
  }
  const outcome& so_far() const override { return journal_.so_far; }

private:
  using step = std::function<void()>;

  outcome& out() { return journal_.so_far; }
  bool is_cut_short() const { return so_far().stopped || journal_.first_broken() != nullptr; }
  void phase(std::string text) { journal_.note({.at = world_.now(), .text = std::move(text)}); }

  /// Tells `next` whether `until` came true by the deadline.
  void wait(instant deadline, const std::function<bool()>& until,
            const std::function<void(bool)>& next) {
    if (const bool came = until(); came || world_.now() >= deadline)
      return next(came);
    world_.after(look_every, [=, this] { wait(deadline, until, next); });
  }

  /// As wait, before the faults: stop() ends the run.
  void wait_or_stop(duration limit, const std::function<bool()>& until,
                    const std::function<void(bool)>& next) {
    wait(
      world_.now() + limit, [=, this] { return out().stopped || until(); },
      [=, this](bool came) {
        out().stopped ? give_up("it was stopped before its first fault") : next(came);
      });
  }

  /// Calls that function of the observers from `first` on, one after the other.
  void each(void (observer::*what)(step), std::size_t first, const step& next) {
    if (first == observers_.size())
      return next();
    const auto done = std::make_shared<bool>(false);
    (*observers_[first].*what)([done] { *done = true; });
    wait(
      world_.now() + observer_within, [done] { return *done; },
      [=, this](bool came) {
        if (!came)
          complain("an observer did not end within " + span_text(observer_within));
        each(what, first + 1, next);
      });
  }

  void complain(const std::string& why) {
    out().trouble += (out().trouble.empty() ? "" : "; ") + why;
  }

  void survey() {
    if (out().verdict != verdict::running)
      return;
    world_.survey(true, [this, asked = world_.now()](result<picture> seen) {
      world_.after(std::max<duration>(asked + survey_every - world_.now(), 0s),
                   [this] { survey(); });
      unseen_ = seen ? std::nullopt : std::optional{seen.error()};
      if (!seen)
        return;
      picture_ = std::move(*seen);
      pictured_ = asked;
      striker_->see(picture_, asked);
      for (const auto& o : observers_)
        if (showing_)
          o->see(picture_);
    });
  }

  /// What is not at rest now; empty: nothing.
  std::string unrest() {
    std::string all = unseen_ ? "no master answers: " + unseen_->message : "";
    for (const auto& o : observers_)
      if (const auto one = o->unrest(); !one.empty())
        all += (all.empty() ? "" : "; ") + one;
    return all;
  }

  /// True once nothing was restless for a while, in which a picture was taken.
  std::function<bool()> rest() {
    restless_until_ = world_.now();
    restless_ = "no master answers";
    return [this] {
      if (auto what = unrest(); !what.empty()) {
        restless_ = std::move(what);
        restless_until_ = world_.now();
      }
      return pictured_ > restless_until_ && world_.now() >= restless_until_ + at_rest_for;
    };
  }

  void check() {
    if (with_.observe)
      observers_ = with_.observe(stage_);
    auto plan = plan_of(scenario_, with_);
    if (!plan)
      return give_up(plan.error().message);
    if (with_.only)
      out().planned = plan->empty() ? std::min(scenario_.lasts, without_faults) : plan->back().at;
    striker_.emplace(stage_, std::move(*plan), with_.spare);
    phase("check the cluster");
    survey();
    auto known = [this] { return pictured_ != instant{} || (unseen_ && is_final(*unseen_)); };
    wait_or_stop(request_within, known, [this](bool) {
      if (pictured_ == instant{})
        return give_up("list the processes: " + (unseen_ ? unseen_->message : "no answer came"));
      const auto why = unfit(picture_, scenario_, with_.spare);
      why.empty() ? check_permission() : give_up(why);
    });
  }

  /// Only a clear no counts here; the first fault is asked for in any case.
  void check_permission() {
    if (std::ranges::all_of(scenario_.faults,
                            [](const auto& r) { return is_request(r.like.kind); }))
      return open();
    const auto denied = std::make_shared<std::optional<bool>>();
    world_.ask({.method = "POST",
                .target = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
                .body =
                  R"({"apiVersion":"authorization.k8s.io/v1","kind":"SelfSubjectAccessReview",)"
                  R"("spec":{"nonResourceAttributes":{"verb":"post",)"
                  R"("path":"/troupe/chaos/strike"}}})"},
               [denied](result<answer> said) {
                 const auto review =
                   nlohmann::json::parse(body_of(std::move(said)).value_or(""), nullptr, false);
                 const nlohmann::json::json_pointer allowed{"/status/allowed"};
                 *denied = review.contains(allowed) && review.at(allowed) == false;
               });
    wait_or_stop(
      request_within, [denied] { return denied->has_value(); },
      [this, denied](bool) {
        if (!denied->value_or(false))
          return open();
        give_up("you may not post to /troupe/chaos/strike; ask for the role in "
                "examples/chaos/role.yaml");
      });
  }

  void open() {
    phase("prepare in the namespace " + room_.name());
    room_.sweep([this](const std::string& name) {
      phase("delete the namespace " + name + ", which a dead run has left");
    });
    room_.open();
    wait_or_stop(
      request_within, [this] { return room_.is_open() || room_.is_refused(); },
      [this](bool) {
        room_.is_open() ? prepare(0)
                        : give_up("create the namespace " + room_.name() + ": " + room_.trouble());
      });
  }

  void prepare(std::size_t first) {
    const auto limit = std::max<duration>(scenario_.expect.settle_within, 2min);
    if (first == observers_.size())
      return wait_or_stop(limit, rest(), [this, limit](bool came) {
        came ? strike()
             : give_up("before the first fault, the cluster did not come to rest within "
                       + span_text(limit) + ": " + restless_);
      });
    const auto said = std::make_shared<std::optional<result<void>>>();
    observers_[first]->prepare([said](result<void> r) { said->emplace(std::move(r)); });
    wait_or_stop(
      limit, [said] { return said->has_value(); },
      [=, this](bool) {
        const auto r = said->value_or(
          failure{.message = "the workload was not made within " + span_text(limit)});
        r ? prepare(first + 1) : give_up(r.error().message);
      });
  }

  void strike() {
    phase("faults begin");
    showing_ = true;
    for (const auto& o : observers_)
      o->begin();
    for (const auto& o : observers_)
      o->see(picture_);
    const auto end = world_.now() + out().planned;
    striker_->begin();
    auto over = [this, end] {
      return is_cut_short() || !striker_->refusal().empty()
             || (striker_->is_through()
                 && world_.now() >= std::max(end, striker_->last_end() + aftermath));
    };
    wait(end + striker::patience + request_within + longest_fault, over, [this](bool) {
      faults_over_ = true;
      whole_ = !with_.only && !is_cut_short();
      striker_->halt();
      wait(
        world_.now() + request_within, [this] { return striker_->is_through(); },
        [this](bool) { heal(); });
    });
  }

  /// Faults that it cannot reach, or all if it fails, end by themselves.
  void heal() {
    phase("heal");
    const auto healed = std::make_shared<instant>(instant::max());
    if (world_.now() < striker_->last_end())
      world_.heal([this, healed](const result<void>&) { *healed = world_.now(); });
    auto sound = [](const seen_process& p) { return p.silent.empty() && p.faults.empty(); };
    wait(
      striker_->last_end(),
      [=, this] { return pictured_ > *healed && std::ranges::all_of(picture_.processes, sound); },
      [this](bool) { settle(); });
  }

  void settle() {
    phase("settle");
    for (const auto& o : observers_)
      o->calm();
    const auto from = world_.now();
    const auto limit = scenario_.expect.settle_within;
    wait(from + limit + at_rest_for, rest(), [=, this](bool came) {
      if (came)
        journal_.held("settles", "Everything was at rest " + span_text(restless_until_ - from)
                                   + " after the faults and the load had ended.");
      else
        journal_.broke("settles", world_.now(),
                       "Not at rest " + span_text(limit) + " after the last fault: " + restless_
                         + ".");
      judge();
    });
  }

  void judge() {
    phase("judge");
    showing_ = false;
    each(&observer::judge, 0, [this] {
      striker_->judge(whole_);
      if (!striker_->refusal().empty())
        complain(striker_->refusal());
      else if (striker_->done() == 0 && !(with_.only && with_.only->empty()))
        complain("no fault was done: "
                 + (!striker_->obstacle().empty() ? striker_->obstacle()
                    : is_cut_short()              ? "it ended before the first"
                                     : "none is due within " + span_text(scenario_.lasts)
                                         + "; choose a longer --for"));
      else if (const auto lost = striker_->without_victim(); !lost.empty())
        complain(lost);
      clean_up();
    });
  }

  void give_up(const std::string& why) {
    complain(why);
    clean_up();
  }

  void clean_up() {
    faults_over_ = true;
    out().verdict = journal_.first_broken() != nullptr ? verdict::broken
                    : out().trouble.empty()            ? verdict::held
                                                       : verdict::undecided;
    const auto findings = out().findings; // the end of the namespace breaks nothing
    const bool made = !room_.is_gone();
    room_.close();
    if (made)
      phase(with_.keep ? "keep the namespace " + room_.name() : "clean up");
    const auto limit = unseen_ ? request_within : clean_within;
    wait(
      world_.now() + limit, [this] { return with_.keep || room_.is_gone(); },
      [=, this](bool came) {
        out().findings = findings;
        if (!came)
          journal_.unchecked("cleans-up", "The namespace " + room_.name() + " was not gone after "
                                            + span_text(limit) + ": " + room_.trouble()
                                            + ". Remove it with `kubectl delete namespace "
                                            + room_.name() + "`.");
        out().ended = world_.now();
        each(&observer::finish, 0, [this] { std::exchange(ended_, nullptr)(so_far()); });
      });
  }

  world& world_;
  scenario scenario_;
  run_options with_;
  std::function<void(const outcome&)> ended_;
  journal journal_;
  room room_;
  stage stage_;
  observers observers_;
  std::optional<striker> striker_; // from the first survey on

  picture picture_;
  instant pictured_{};            // when it was asked for
  std::optional<failure> unseen_; // the last survey failed
  bool showing_ = false;          // observers see the pictures
  std::string restless_;          // the last unrest
  instant restless_until_{};      // and when it was last seen
  bool faults_over_ = false;
  bool whole_ = false; // every rule had its chance
};

} // namespace

std::unique_ptr<run> start_run(world& on, scenario what, run_options with,
                               std::function<void(const outcome&)> ended) {
  return std::make_unique<conductor>(on, std::move(what), std::move(with), std::move(ended));
}

} // namespace troupe::chaos
