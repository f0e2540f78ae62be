// Orders to the debugger and the chaos agent, injected messages, bodies that are shown, and
// recordings.
#include "actors/chaos/agent/order.hpp"
#include "actors/debug/order.hpp"
#include "actors/debug/replay/report.hpp"
#include "tests/fuzz/surfaces.hpp"

namespace troupe::fuzz {

void run_debugger(std::string_view bytes) {
  if (auto order = debug::read_order(bytes); order && order->what != debug::verb::record)
    expect(order->lasts <= debug::longest_hold, "every pause ends in time");
  if (auto order = chaos::read_order(bytes))
    expect(order->of.lasts <= chaos::longest_fault && order->grace <= 1s,
           "every fault ends in time");
  (void)chaos::read_report(bytes);
  (void)debug::make_injected("client.informed", bytes);
  expect(debug::json::accept(debug::line_of(debug::shown_body(bytes, "secrets"))),
         "a body is shown as JSON");
  if (auto script = debug::read_script(bytes))
    (void)debug::play(*script, debug::subject_at(script->path), [](const debug::played& step) {
      expect(debug::story_of(step).find('\033') == std::string::npos, "text steers no terminal");
      return true;
    });
}

} // namespace troupe::fuzz
