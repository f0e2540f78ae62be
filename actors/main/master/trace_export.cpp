#include "actors/main/master/trace_export.hpp"

#include "actors/main/process/trace_collector.hpp"

#include <nlohmann/json.hpp>

#include <iostream>

namespace troupe::program {
namespace exporting {

constexpr duration every = 2s;
constexpr duration longest_request = 2min;
constexpr duration clocks_differ = 10ms;
constexpr std::size_t most_requests =
  10; // of each type in a round: any client may ask to be sampled

struct due {
  using local_only = void;
};
using actor = caf::typed_actor<proto::tell<due>>;

/// Used on its one thread alone.
struct exporter {
  std::string endpoint;
  std::shared_ptr<traces::archive> own;
  trace_of_all_dependencies all;
  instant begun{};
  std::map<std::string, instant> sent; // requests, and when they arrived
  bool failing = false;

  void send_new(instant now) {
    auto since = std::max(begun, now - longest_request);
    std::erase_if(sent, [&](const auto& one) { return one.second < since; });
    for (const char* type : {"requests.sampled", "requests.slow"})
      for (const auto& r :
           own->search({.type = type, .since = since, .limit = most_requests}).events)
        if (sent.emplace(r.object, r.enqueued).second && !send(r))
          return;
  }

  bool send(const traces::message& request) {
    auto from = (request.enqueued - clocks_differ).time_since_epoch().count();
    auto way = search_linked(all, {.query = "ids=" + std::to_string(raw(request.id)),
                                   .causes = true,
                                   .back_to = std::to_string(from)});
    auto done = send_to_collector(endpoint, led_to_by(way.events, raw(request.causes.back())));
    if (!done && !failing)
      std::cerr << "troupe: " << done.error().message << std::endl;
    failing = !done;
    return !failing;
  }
};

actor::behavior_type behave(kernel::self_ptr<actor, kernel::stateless> self,
                            const std::shared_ptr<exporter>& by,
                            const std::shared_ptr<kernel::blocking_pool>& thread) {
  self->after(every, due{});
  return {[=](const due&) {
    thread->post([by, now = self->now()] { by->send_new(now); }); // refused while it is behind
    self->after(every, due{});
  }};
}

} // namespace exporting

kernel::child trace_export(std::string endpoint, std::shared_ptr<traces::archive> own,
                           trace_of_all_dependencies all) {
  auto now = all.process->now();
  auto by = std::make_shared<exporting::exporter>(
    exporting::exporter{std::move(endpoint), std::move(own), std::move(all), now});
  std::shared_ptr<kernel::blocking_pool> thread = kernel::make_blocking_pool("trace-export", 1, 1);
  return {.name = "trace-export", .spawn = [by, thread](const kernel::place& at) {
            return kernel::spawn<exporting::actor, kernel::stateless>(at, exporting::behave, by,
                                                                      thread);
          }};
}

} // namespace troupe::program
