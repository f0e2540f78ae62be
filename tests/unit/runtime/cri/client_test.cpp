// The end of a driver: no thread of gRPC may be left with a hold on its channel.
#include "runtime/cri/driver.hpp"
#include "tests/unit/store/kv/temporary.hpp"

#include <doctest/doctest.h>

#include <future>

namespace troupe::cri {
namespace {

/// Whether the driver was gone while a thread of gRPC still destroyed the reply that `ask` got.
template <class Ask> bool ends_before_its_reply(Ask ask) {
  temporary_directory dir;
  auto driver = make_driver({.socket = dir.path() + "/none.sock"});
  std::promise<void> asked;
  std::promise<void> destroying;
  std::promise<void> driver_gone;
  auto verdict = std::make_shared<std::promise<bool>>();
  auto too_early = verdict->get_future();
  auto is_destroying = destroying.get_future();
  // The thread is late, as on a busy machine. A right driver lets this wait run out.
  auto linger = [&destroying, verdict, gone = driver_gone.get_future().share()](void*) {
    destroying.set_value();
    verdict->set_value(gone.wait_for(200ms) == std::future_status::ready);
  };
  ask(*driver, [returned = asked.get_future().share(),
                held = std::shared_ptr<void>{nullptr, linger}](const auto&) { returned.wait(); });
  asked.set_value(); // this thread has no copy of the reply any more
  is_destroying.wait();
  driver.reset();
  driver_gone.set_value();
  return too_early.get();
}

TEST_CASE("cri: a driver outlasts all that its calls hold") {
  CHECK_FALSE(ends_before_its_reply([](auto& on, auto to) { on.remove_sandbox("a", to); }));
  CHECK_FALSE(ends_before_its_reply([](auto& on, auto to) { on.list(to); }));
  CHECK_FALSE(ends_before_its_reply([](auto& on, auto to) { on.progress(to); }));
}

} // namespace
} // namespace troupe::cri
