// Counts the pods of one namespace that get a node, by a watch whose events are never parsed.
#pragma once

#include "actors/api/http/client.hpp"
#include "actors/bench/closed_loop.hpp"

#include <memory>
#include <string>

namespace troupe::bench {

class bindings {
public:
  /// `by` outlives it. Nothing is counted before watch().
  bindings(http::client& by, std::string name_space);
  bindings(const bindings&) = delete;
  bindings& operator=(const bindings&) = delete;
  /// What still waits is never called.
  ~bindings();

  /// Opens the watch unless it is open or opening. Returns whether it is open.
  bool watch();
  /// Why the watch has ended; empty while it is open or opening.
  std::string ended() const;
  std::uint64_t count() const;
  /// When the count last grew, by steady().
  duration latest() const;
  /// The n-th `finish` that it is given is called once n pods are bound. Usable from any thread.
  std::function<void(finish)> queue() const;

private:
  struct state;
  std::shared_ptr<state> state_;
};

} // namespace troupe::bench
