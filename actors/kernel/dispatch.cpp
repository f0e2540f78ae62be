#include "actors/kernel/dispatch.hpp"

#include "actors/kernel/process.hpp"
#include "actors/kernel/threads.hpp"

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/detail/thread_safe_actor_clock.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include <algorithm>
#include <bit>
#include <condition_variable>
#include <map>
#include <mutex>
#include <pthread.h>
#include <thread>
#include <utility>
#include <vector>

namespace troupe::kernel {
namespace {

constexpr std::size_t most_in_a_turn = 50;       // messages
constexpr std::size_t most_unclocked = 8;        // messages between two looks at the clock
constexpr int most_urgent_in_a_row = 4;          // turns; so ordinary actors never starve
constexpr std::uint64_t widest_grid = 1U << 25U; // ns

} // namespace

/// Keeps delayed messages itself: CAF's clock wakes its thread for each one that is set.
class timer_clock final : public caf::detail::thread_safe_actor_clock {
public:
  using thread_safe_actor_clock::schedule_message;
  void schedule_message(time_point due, caf::strong_actor_ptr to,
                        caf::mailbox_element_ptr message) override {
    due = shared_instant(due, now());
    std::unique_lock lock{mutex_};
    due_[due].push_back({std::move(to), std::move(message)});
    if (due >= wakes_at_)
      return;
    wakes_at_ = due;
    lock.unlock();
    wake_.notify_one();
  }

  void deliver_until_stopped() {
    for (std::unique_lock lock{mutex_}; !stopped_;) {
      if (auto at = now(); due_.empty() || at < due_.begin()->first) {
        auto until = wakes_at_ = due_.empty() ? at + 1h : due_.begin()->first;
        wake_.wait_until(lock, until);
        continue;
      }
      auto all = std::move(due_.extract(due_.begin()).mapped());
      wakes_at_ = time_point::min(); // it is awake
      lock.unlock();
      for (auto& one : all)
        one.to->enqueue(std::move(one.message), nullptr);
      all.clear(); // an actor that ends with it may set timers
      lock.lock();
    }
  }

  void stop() {
    std::lock_guard lock{mutex_};
    stopped_ = true;
    wake_.notify_one();
  }

  /// Requires that no other thread uses it any more.
  void drop_all_timers() {
    while (!due_.empty())
      std::exchange(due_, {}).clear();
  }

private:
  struct delayed {
    caf::strong_actor_ptr to;
    caf::mailbox_element_ptr message;
  };
  std::mutex mutex_;
  std::condition_variable wake_;
  std::map<time_point, std::vector<delayed>> due_;
  time_point wakes_at_ = time_point::min();
  bool stopped_ = false;
};

class dispatcher final : public caf::scheduler::abstract_coordinator {
public:
  using abstract_coordinator::abstract_coordinator;

  caf::actor_clock& clock() noexcept override { return clock_; }
  void enqueue(caf::resumable* job) override { push({job, nullptr}); }

  void push(turn_ticket::waiting what) {
    line one{what};
    std::unique_lock lock{mutex_};
    place(one);
    lock.unlock();
    wake_.notify_one();
  }

  void promote(turn_ticket& who) {
    std::lock_guard lock{mutex_};
    if (auto at = std::exchange(who.ordinary_, std::nullopt))
      urgent_.splice(urgent_.end(), ordinary_, *at);
  }

  void start() override {
    for (std::size_t i = 0; i < num_workers(); ++i)
      workers_.push_back(named("actors", [this] { work(); }));
    timers_ = named("timers", [this] { clock_.deliver_until_stopped(); });
    own_timeouts_ = named("caf.clock", [this] { clock_.run_dispatch_loop(); });
    abstract_coordinator::start();
  }

  void stop() override {
    {
      std::lock_guard lock{mutex_};
      stopped_ = true;
    }
    wake_.notify_all();
    for (auto& one : workers_)
      one.join();
    stop_actors();
    clock_.stop();
    timers_.join();
    clock_.drop_all_timers();
    for (std::unique_lock lock{mutex_}; !urgent_.empty() || !ordinary_.empty(); lock.lock()) {
      auto one = take_next();
      lock.unlock();
      cleanup_and_release(one.front().job);
    }
    clock_.cancel_dispatch_loop();
    own_timeouts_.join();
  }

private:
  using line = std::list<turn_ticket::waiting>;

  struct worker_unit final : caf::execution_unit {
    using execution_unit::execution_unit;
    void exec_later(caf::resumable* job) override { system().scheduler().enqueue(job); }
  };

  template <class F> static std::thread named(const char* name, F run) {
    return std::thread{[name, run] {
      pthread_setname_np(pthread_self(), name);
      run();
    }};
  }

  // These two with the lock held.
  void place(line& one) {
    auto* ticket = one.front().ticket;
    auto urgent = ticket != nullptr && ticket->urgent_.load(std::memory_order_relaxed) > 0;
    auto& to = urgent ? urgent_ : ordinary_;
    to.splice(to.end(), one);
    if (ticket != nullptr && !urgent)
      ticket->ordinary_ = std::prev(to.end());
  }

  line take_next() {
    auto urgent = !urgent_.empty() && (ordinary_.empty() || in_a_row_ < most_urgent_in_a_row);
    in_a_row_ = urgent && !ordinary_.empty() ? in_a_row_ + 1 : 0;
    auto& from = urgent ? urgent_ : ordinary_;
    line one;
    one.splice(one.end(), from, from.begin());
    if (auto* ticket = one.front().ticket)
      ticket->ordinary_.reset();
    return one;
  }

  void work() {
    worker_unit unit{&system()};
    for (std::unique_lock lock{mutex_};;) {
      wake_.wait(lock, [this] { return stopped_ || !urgent_.empty() || !ordinary_.empty(); });
      if (stopped_)
        return;
      auto one = take_next();
      lock.unlock();
      auto* job = one.front().job;
      if (take_turn(*job, unit) != caf::resumable::resume_later) {
        caf::intrusive_ptr_release(job);
        one.clear();
      }
      lock.lock();
      if (!one.empty())
        place(one);
    }
  }

  timer_clock clock_;
  std::vector<std::thread> workers_;
  std::thread timers_;
  std::thread own_timeouts_; // of CAF's blocking actors

  std::mutex mutex_; // of what follows
  std::condition_variable wake_;
  line urgent_; // with a reference to each job
  line ordinary_;
  int in_a_row_ = 0;
  bool stopped_ = false;
};

turn_ticket::turn_ticket(caf::actor_system& system)
    : caf::execution_unit(&system), of_(dynamic_cast<dispatcher*>(&system.scheduler())) {}

void turn_ticket::exec_later(caf::resumable* job) { of_->push({job, this}); }

void turn_ticket::hurry() {
  urgent_.fetch_add(1, std::memory_order_relaxed);
  if (of_ != nullptr)
    of_->promote(*this);
}

caf::resumable::resume_result take_turn(caf::resumable& job, caf::execution_unit& unit) {
  const auto until = std::chrono::steady_clock::now() + longest_turn;
  for (std::size_t handled = 0;;) {
    auto next = std::min({handled + 1, most_unclocked, most_in_a_turn - handled});
    auto outcome = job.resume(&unit, next);
    handled += next;
    if (outcome != caf::resumable::resume_later || handled == most_in_a_turn
        || std::chrono::steady_clock::now() >= until)
      return outcome;
  }
}

caf::actor_clock::time_point shared_instant(caf::actor_clock::time_point due,
                                            caf::actor_clock::time_point now) {
  if (due <= now || due > caf::actor_clock::time_point::max() - 1s)
    return due;
  auto slack = static_cast<std::uint64_t>((due - now) / 16ns);
  auto grid = std::chrono::nanoseconds{
    static_cast<std::int64_t>(std::bit_floor(std::clamp<std::uint64_t>(slack, 1, widest_grid)))};
  return due + (grid - due.time_since_epoch() % grid) % grid;
}

std::size_t threads_of(const process& of) {
  const auto* own = dynamic_cast<const dispatcher*>(&of.system().scheduler());
  return own == nullptr ? 1 : own->num_workers();
}

void configure(caf::actor_system_config& config, std::size_t workers) {
  config.set("scheduler.max-threads", workers);
  config.module_factories.emplace_back([](caf::actor_system& system) -> caf::actor_system::module* {
    return new dispatcher(system); // the system owns it
  });
}

} // namespace troupe::kernel
