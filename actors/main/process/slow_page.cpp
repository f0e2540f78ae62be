#include "actors/main/process/slow_page.hpp"

#include "actors/api/http/mapping.hpp"
#include "actors/kernel/pool.hpp"

#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <utility>

namespace troupe::program {
namespace {

constexpr std::size_t most_of_one_caller = 32; // requests that wait
constexpr std::size_t most_callers = 256;      // that wait for a thread

std::string caller_of(const api::user& who) {
  return who.name.starts_with("system:serviceaccount:") ? who.name.substr(0, who.name.rfind(':'))
                                                        : who.name;
}

/// A queue for each caller. The pool has one job for each queue, which does one request and then
/// lines up again behind the other callers.
class caller_queues {
public:
  caller_queues(const std::string& name, std::size_t threads)
      : pool_(kernel::make_blocking_pool(name, threads, most_callers + threads)) {}
  caller_queues(const caller_queues&) = delete;
  caller_queues& operator=(const caller_queues&) = delete;
  ~caller_queues() {
    std::lock_guard guard{lock_};
    ending_ = true;
  }

  /// False: too many wait, nothing was taken.
  bool post(const std::string& caller, std::function<void()> job) {
    std::lock_guard guard{lock_};
    auto known = waiting_.find(caller);
    auto fresh = known == waiting_.end();
    if (fresh ? waiting_.size() >= most_callers : known->second.size() >= most_of_one_caller)
      return false;
    waiting_[caller].push_back(std::move(job));
    if (fresh)
      line_up(caller);
    return true;
  }

private:
  /// The pool has room for every queue.
  void line_up(const std::string& caller) {
    pool_->post([this, caller] { serve_one(caller); });
  }

  void serve_one(const std::string& caller) {
    std::unique_lock guard{lock_};
    auto& queue = waiting_[caller];
    auto job = std::move(queue.front());
    queue.pop_front();
    guard.unlock();
    std::exchange(job, nullptr)();
    guard.lock();
    if (queue.empty())
      waiting_.erase(caller);
    else if (!ending_)
      line_up(caller);
  }

  std::mutex lock_;
  std::map<std::string, std::deque<std::function<void()>>> waiting_;
  bool ending_ = false;
  std::unique_ptr<kernel::blocking_pool> pool_; // last: its threads end before the rest goes
};

} // namespace

front::page slow_page(const std::string& name, std::size_t threads, slow_answer answer) {
  return [name, queues = std::make_shared<caller_queues>(name, threads),
          answer = std::move(answer)](const http::request& what, const api::user& who,
                                      const http::responder& to) {
    http::request head{
      .method = what.method, .target = what.target, .fields = what.fields, .from = what.from};
    auto job = [name, answer, head = std::move(head), who, to] {
      try {
        if (!to.gone())
          to.answer(answer(head, who));
      } catch (const std::exception& e) {
        to.answer(http::failure_response({.message = name + ": " + e.what()}));
      }
    };
    if (!queues->post(caller_of(who), std::move(job)))
      to.answer(
        http::failure_response({.reason = reason::too_many_requests,
                                .message = name + ": too many requests wait already; try again",
                                .retry_after_seconds = 1}));
  };
}

} // namespace troupe::program
