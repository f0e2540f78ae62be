#include "actors/checkup/checkup.hpp"

#include "actors/kernel/elastic_pool.hpp"
#include "actors/kubelet/requests.hpp"
#include "config/api/peek.hpp"
#include "config/base/board.hpp"

#include <nlohmann/json.hpp>

#include <condition_variable>
#include <iostream>
#include <map>

namespace troupe::checkup {

struct examiner::shared {
  dependencies with; // its chores are at the end of `all`
  std::size_t first_chore = 0;
  board<ledger> known;

  std::mutex lock; // of what follows
  std::condition_variable returned;
  std::map<std::size_t, duration> running;         // by position in with.all: since when, monotonic
  std::map<std::size_t, result<findings>> answers; // that the actor has not taken
  bool stopped = false;
  std::shared_ptr<shared> abandoned; // itself, if it must never be destroyed

  /// On a driver's thread.
  void look(std::size_t which, duration now) {
    std::unique_lock guard{lock};
    if (stopped || !running.emplace(which, now).second)
      return;
    guard.unlock();
    result<findings> found = failure{.reason = reason::internal, .message = "an exception"};
    try {
      found = with.all[which].look();
    } catch (const std::exception& e) {
      found = failure{.reason = reason::internal, .message = e.what()};
    } catch (...) { // `found` says so
    }
    guard.lock();
    answers.insert_or_assign(which, std::move(found));
    running.erase(which);
    returned.notify_all();
  }

  /// Nothing: it is not under way.
  std::optional<duration> running_since(std::size_t which) {
    std::lock_guard guard{lock};
    auto found = running.find(which);
    return found == running.end() ? std::nullopt : std::optional{found->second};
  }

  std::optional<result<findings>> take(std::size_t which) {
    std::lock_guard guard{lock};
    auto found = answers.extract(which);
    return found ? std::optional{std::move(found.mapped())} : std::nullopt;
  }
};

namespace {

constexpr duration retry_after = 2s;
constexpr duration stop_within = 5s;
/// A kubelet writes back all conditions as it read them, so a change may be undone just after it.
constexpr int confirmations = 3;

struct round_due {
  using local_only = void;
};
struct delivery_due {
  using local_only = void;
};
using checkup_actor = caf::typed_actor<proto::tell<round_due>, proto::tell<delivery_due>>;

struct checkup_state {
  checkup_state() = default;
  std::shared_ptr<examiner::shared> of;
  std::weak_ptr<kernel::blocking_pool> threads;
  ledger known;
  std::optional<verdict> told;
  bool delivering = false;
  int confirmed = 0; // rounds in which the Node had nothing to say of this master, and rightly
};
using pointer = kernel::self_ptr<checkup_actor, checkup_state>;

// -- to the API ---------------------------------------------------------------

void retry(pointer self) { self->after(retry_after, delivery_due{}); }

void send_events(pointer self, const reporter& by) {
  auto& s = self->state;
  const auto* next = next_unsent(s.known);
  if (next == nullptr) {
    s.delivering = false;
    return;
  }
  const auto body = event_object(*next, by);
  auto request = kubelet::patch_request(
    s.of->with.as, {"", "events", "default", body["metadata"].value("name", "")}, {}, body.dump());
  request.patch = api::patch_type::apply; // creates or counts, and may be repeated
  request.options.field_manager = "troupe-checkup";
  request.options.force = true;
  self->ask(s.of->with.api, client::call{std::move(request)}, client::call_deadline)
    .then([self, by, sent = *next](const result<client::called>& r) {
      auto why = r ? kubelet::failure_in(r->answer) : std::optional{r.error()};
      if (why && why->reason != reason::invalid && why->reason != reason::bad_request)
        return retry(self);
      if (why)
        std::cerr << "troupe: record the event " + sent.reason + ": " + why->message + '\n';
      note_sent(self->state.known, sent);
      self->state.of->known.set(self->state.known);
      send_events(self, by);
    });
}

/// A failure is made up for after the next round.
void set_master_condition(pointer self, std::string_view node) {
  auto& s = self->state;
  const auto is = verdict_of(s.known);
  const auto patch = master_patch(nlohmann::json::parse(node, nullptr, false), is, self->now());
  s.confirmed = patch || is.wrong ? 0 : s.confirmed + 1;
  if (!patch)
    return;
  auto request = kubelet::patch_request(s.of->with.as, {"", "nodes", {}, s.of->with.name}, "status",
                                        patch->dump());
  request.patch = api::patch_type::strategic;
  request.options.field_manager = "troupe-checkup";
  self->ask(s.of->with.api, client::call{std::move(request)}, client::call_deadline)
    .then([](const result<client::called>&) {});
}

void deliver(pointer self) {
  const auto& with = self->state.of->with;
  self->state.delivering = true;
  self
    ->ask(with.api, client::call{kubelet::get_request(with.as, {"", "nodes", {}, with.name})},
          client::call_deadline)
    .then(
      [self, by = reporter{with.name, with.is_master}](const result<client::called>& r) mutable {
        auto why = r ? kubelet::failure_in(r->answer) : std::optional{r.error()};
        if (why && by.is_master && why->reason == reason::not_found) {
          self->state.confirmed = self->state.known.open.empty() ? confirmations : 0;
          return send_events(self, by);
        }
        if (why || !r->answer.body)
          return retry(self);
        by.node_uid = api::peek_text(*r->answer.body, {"metadata", "uid"});
        if (by.is_master)
          set_master_condition(self, *r->answer.body);
        send_events(self, by);
      });
}

// -- rounds -------------------------------------------------------------------

void publish(pointer self, const std::vector<std::string>& lines) {
  auto& s = self->state;
  for (const auto& line : lines)
    std::cerr << "troupe: " + line + '\n';
  if (!lines.empty())
    s.of->known.set(s.known);
}

void report(pointer self) {
  auto& s = self->state;
  const auto& with = s.of->with;
  if (auto is = verdict_of(s.known); s.known.complete && is != s.told) {
    s.of->known.set(s.known);
    s.told = std::move(is);
    s.confirmed = 0;
    if (with.changed)
      with.changed(*s.told);
  }
  if (!s.delivering
      && (next_unsent(s.known) != nullptr || (with.is_master && s.confirmed < confirmations)))
    deliver(self);
}

void note_answer(pointer self, const std::string& check, result<findings> found) {
  auto& known = self->state.known;
  publish(self, found ? note(known, check, std::move(*found), self->now())
                      : note_failure(known, check, check_failed(check, found.error().message),
                                     self->now()));
}

/// Calls `then` when the check has returned or has been given up.
void start(pointer self, std::size_t which, duration patience, const std::function<void()>& then) {
  auto& s = self->state;
  const auto& name = s.of->with.all[which].name;
  auto hangs = [self, name] {
    publish(self, note_failure(self->state.known, name, check_hangs(name), self->now()));
  };
  if (const auto since = s.of->running_since(which)) {
    if (self->monotonic() - *since >= patience)
      hangs();
    return then();
  }
  if (auto late = s.of->take(which)) {
    if (*late && std::ranges::count(s.known.open, check_hangs(name), &open_finding::what) > 0)
      (*late)->push_back(check_hangs(name)); // until it returns in time
    note_answer(self, name, std::move(*late));
  }
  const auto threads = s.threads.lock();
  if (!threads)
    return; // the process ends
  auto work = [of = s.of, which, now = self->monotonic()]() -> result<void> {
    of->look(which, now);
    return {};
  };
  kernel::run(*self, *threads, work, patience).then([=](const result<void>& ran) {
    if (auto found = self->state.of->take(which))
      note_answer(self, name, std::move(*found));
    else if (!ran && ran.error().reason == reason::timeout)
      hangs();
    else if (!ran)
      note_answer(self, name, ran.error());
    then();
  });
}

void run_check(pointer self, std::size_t which) {
  const auto& of = *self->state.of;
  if (which < of.first_chore)
    return start(self, which, of.with.patience, [self, which] { run_check(self, which + 1); });
  self->state.known.complete = true;
  report(self);
  for (; which < of.with.all.size(); ++which)
    start(self, which, of.with.chore_patience, [self] {
      if (next_unsent(self->state.known) != nullptr)
        report(self);
    });
  self->after(of.with.period, round_due{});
}

checkup_actor::behavior_type checkup(pointer self, const std::shared_ptr<examiner::shared>& of,
                                     const std::weak_ptr<kernel::blocking_pool>& threads) {
  self->state.of = of;
  self->state.threads = threads;
  self->state.known = of->known.get();
  self->after(0ns, round_due{});
  return {[self](const round_due&) { run_check(self, 0); },
          [self](const delivery_due&) { deliver(self); }};
}

} // namespace

examiner::examiner() : shared_(std::make_shared<shared>()) {}

kernel::child examiner::child(dependencies with) {
  shared_->first_chore = with.all.size();
  std::ranges::move(with.chores, std::back_inserter(with.all));
  threads_ = std::exchange(with.threads, nullptr);
  if (!threads_)
    threads_ = kernel::make_elastic_pool("checkup", 2 * with.all.size() + 2);
  shared_->with = std::move(with);
  return {.name = "checkup",
          .spawn = [of = shared_, threads = std::weak_ptr{threads_}](const kernel::place& at) {
            return kernel::spawn<checkup_actor, checkup_state>(at, checkup, of, threads);
          }};
}

ledger examiner::now() const { return shared_->known.get(); }

std::function<bool(duration)> examiner::pauser() const {
  return [of = shared_.get()](duration pause) { // only what `of` owns calls it
    std::unique_lock guard{of->lock};
    return !of->returned.wait_for(guard, pause, [of] { return of->stopped; });
  };
}

void examiner::stop() {
  std::unique_lock guard{shared_->lock};
  if (std::exchange(shared_->stopped, true))
    return;
  shared_->returned.notify_all();
  if (!shared_->returned.wait_for(guard, stop_within, [&] { return shared_->running.empty(); })) {
    // Destroying the pool would wait for the check, and the process would never end.
    shared_->with.threads = threads_;
    shared_->abandoned = shared_;
  }
  guard.unlock();
  threads_.reset();
}

} // namespace troupe::checkup
