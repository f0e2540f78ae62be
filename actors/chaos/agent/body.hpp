// What faults do to a process beyond its actors and containers: a driver (host_body.hpp).
#pragma once

#include "actors/chaos/model/picture.hpp"

namespace troupe::chaos {

/// Called by the agent alone; every call is short. This base can do nothing and says nothing.
class body {
public:
  body() = default;
  body(const body&) = delete;
  body& operator=(const body&) = delete;
  virtual ~body() = default;

  /// Why it cannot do this kind; empty: it can.
  virtual std::string_view why_not(fault_kind /*kind*/) const { return "it is simulated"; }
  /// Fills in life, memory, descriptors, threads and clients.
  virtual void measure(seen_process& /*into*/) const {}
  /// Before the order is answered: all of a fault that can fail.
  virtual result<void> ready(const fault& /*f*/) { return {}; }
  /// The faults that are in force from now on, each with what remains of it.
  virtual void keep(const std::vector<fault>& /*in_force*/) {}
  /// When a fault begins, after keep(). Of a kill it does not return, of a freeze after it.
  virtual void deal(const fault& /*f*/) {}
  /// A line of the process's log.
  virtual void log(const std::string& /*line*/) {}
};

} // namespace troupe::chaos
