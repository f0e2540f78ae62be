#include "actors/kernel/home.hpp"

#include "actors/kernel/dispatch.hpp"

#include <caf/abstract_actor.hpp>
#include <caf/actor_system.hpp>
#include <caf/resumable.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include <utility>

namespace troupe::kernel {
namespace {

constexpr int most_turns = 16; // between two looks at the sockets, within `longest_turn`

} // namespace

/// Where jobs come in.
class home::outside final : public caf::execution_unit {
public:
  explicit outside(home& of) : caf::execution_unit(&of.system_), home_(of) {}
  void exec_later(caf::resumable* job) override { home_.take(job); }

private:
  home& home_;
};

/// What an actor runs in here. Those that it wakes go to the workers, unless they are at home:
/// then they come through the door.
class home::inside final : public caf::execution_unit {
public:
  explicit inside(home& of) : caf::execution_unit(&of.system_) {}
  void exec_later(caf::resumable* job) override { system().scheduler().enqueue(job); }
};

home::home(caf::actor_system& system, waker wake)
    : system_(system)
    , door_(std::make_unique<outside>(*this))
    , unit_(std::make_unique<inside>(*this))
    , wake_(std::move(wake)) {}

home::~home() { close(); }

caf::execution_unit* home::door() { return door_.get(); }

void home::take(caf::resumable* job) {
  std::lock_guard lock{mutex_};
  if (!wake_)
    return system_.scheduler().enqueue(job);
  waiting_.push_back(job);
  if (!std::exchange(awake_, true))
    wake_(0s);
}

bool home::begin_turn() {
  std::lock_guard lock{mutex_};
  turn_.swap(waiting_);
  awake_ = !turn_.empty();
  return awake_;
}

void home::wake_by(caf::actor_clock::time_point due, caf::actor_clock::time_point now) {
  if (!wakes_.empty() && *wakes_.begin() <= due)
    return;
  wakes_.insert(due);
  wake_(due - now);
}

void home::after(duration delay, caf::strong_actor_ptr to, caf::mailbox_element_ptr message) {
  auto now = system_.clock().now();
  auto due = now + delay;
  std::lock_guard lock{mutex_};
  if (!wake_)
    return system_.clock().schedule_message(due, std::move(to), std::move(message));
  later_.emplace(due, later{std::move(to), std::move(message)});
  wake_by(due, now);
}

void home::ring() {
  std::vector<later> due;
  {
    std::lock_guard lock{mutex_};
    auto now = system_.clock().now();
    if (later_.empty() || now < later_.begin()->first)
      return;
    auto end = later_.upper_bound(now);
    for (auto it = later_.begin(); it != end; it = later_.erase(it))
      due.push_back(std::move(it->second));
    wakes_.erase(wakes_.begin(), wakes_.upper_bound(now));
    if (wake_ && !later_.empty())
      wake_by(later_.begin()->first, now);
  }
  for (auto& one : due)
    one.to->get()->enqueue(std::move(one.message), nullptr);
}

void home::run() {
  ring();
  const auto until = system_.clock().now() + longest_turn;
  for (int turn = 0; turn < most_turns && (turn == 0 || system_.clock().now() < until); ++turn) {
    if (!begin_turn())
      return;
    for (auto* job : turn_)
      if (take_turn(*job, *unit_) == caf::resumable::resume_later)
        take(job);
      else
        caf::intrusive_ptr_release(job);
    turn_.clear();
  }
  std::lock_guard lock{mutex_};
  if (wake_)
    wake_(0s); // behind what the thread has to do besides
}

void home::close() {
  std::lock_guard lock{mutex_};
  wake_ = nullptr;
  for (auto* job : std::exchange(waiting_, {}))
    system_.scheduler().enqueue(job);
  for (auto& [due, one] : std::exchange(later_, {}))
    system_.clock().schedule_message(due, std::move(one.to), std::move(one.message));
}

} // namespace troupe::kernel
