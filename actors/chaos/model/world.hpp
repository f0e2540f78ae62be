// All that a run knows of a cluster: its API over HTTPS (remote/), or the simulation's.
//
// One thread calls a world and hears its callbacks, never from within a call. A world serves one
// run; once that has ended nothing is called back, so callbacks may capture the run's parts.
#pragma once

#include "actors/chaos/model/picture.hpp"

#include <functional>
#include <memory>

namespace troupe::chaos {

struct call {
  std::string method = "GET";
  std::string target; // path and query
  std::string body{};
  std::string content_type = "application/json";
  std::string master{}; // one of world::masters(); empty: whichever answers
  duration deadline = 5s;
};

/// With any HTTP code. Of writes, 503, 429 and 507 did nothing; 500 and 504 may have.
struct answer {
  int code = 0;
  std::string body;
};

template <class T> using then = std::function<void(result<T>)>;

class world {
public:
  world() = default;
  world(const world&) = delete;
  world& operator=(const world&) = delete;
  virtual ~world() = default;

  /// Near the wall clock; never jumps, and never gives the same value twice.
  virtual instant now() = 0;
  virtual void after(duration delay, std::function<void()> work) = 0;

  /// The masters that can be asked at their own addresses; empty: only a balancer is in reach.
  virtual std::vector<std::string> masters() const = 0;
  /// Sends once. Fails with unavailable when nothing was done, and else the outcome is unknown.
  virtual void ask(call what, then<answer> done) = 0;
  /// A watch, while the handle lives: `line` gets each event's JSON. `ended` comes once: at the
  /// stream's end, when it breaks, or with the reason of a refusal (gone or expired for 410).
  /// The deadline is for the head, so a frozen master's stream stays silent.
  [[nodiscard]] virtual std::shared_ptr<void>
  watch(call what, std::function<void(std::string_view)> line, then<void> ended) = 0;

  /// Takes about a second at most, however many processes are silent.
  virtual void survey(bool with_actors, then<picture> done) = 0;
  /// Done when the fault is in force. Fails with conflict when it would take a majority, with
  /// not_found when the victim is gone, with method_not_allowed when it cannot do that to itself.
  /// Not for the kinds that are requests like any other.
  virtual void strike(const fault& what, then<void> done) = 0;
  /// Ends all faults that can be reached; the others end by themselves.
  virtual void heal(then<void> done) = 0;

  /// GET on a new connection; gives the code. Fails with method_not_allowed where pods have no
  /// network, as in the simulation.
  virtual void probe(const std::string& url, duration deadline, then<int> done) = 0;
};

} // namespace troupe::chaos
