// What happened in a run and what held: all that reports, the console and exit codes are made of.
#pragma once

#include "actors/chaos/model/fault.hpp"

#include <optional>

namespace troupe::chaos {

enum class lane : std::uint8_t { phase, fault, workload, probe, election, restart, invariant };

/// One mark on the time line.
struct event {
  chaos::lane lane = lane::phase;
  instant at{};
  duration lasts{};     // 0: a point
  std::string text;     // lower case, no full stop: "master-2 leads in term 7"
  std::string actor{};  // PROCESS or PROCESS/PATH that it is about
  std::string object{}; // KIND/NAME or KIND/NAMESPACE/NAME, as the console's search takes it
  bool operator==(const event&) const = default;
};

/// A fault that was done, or could not be.
struct blow {
  std::uint32_t number = 0; // its place in the seed's schedule, from 1; --only takes these
  instant at{};
  fault what;
  std::string skipped{}; // why it was not done; empty: it was
  bool operator==(const blow&) const = default;
};

enum class standing : std::uint8_t { holds, broken, unchecked };

/// The state of one invariant.
struct finding {
  std::string invariant; // a stable name: "no-lost-write"
  standing is = standing::unchecked;
  /// Whole sentences. Holds: what was checked, with counts. Broken: what happened and, where it is
  /// known, the cause and the fix. Unchecked: why.
  std::string sentence;
  instant at{};         // when it broke
  std::string object{}; // as in an event
  bool operator==(const finding&) const = default;
};

/// Requests by second since the run began.
struct series {
  std::string name; // a probe's URL, or "writes"
  std::vector<std::uint32_t> good{};
  std::vector<std::uint32_t> failed{};
  bool operator==(const series&) const = default;
};

enum class verdict : std::uint8_t {
  running,
  held,
  broken,
  undecided, // it could not begin, or no fault could be done; `trouble` says why
};

struct outcome {
  std::string id; // names its namespace and its record: lower-case letters and digits
  std::string scenario;
  std::uint64_t seed = 0;
  instant began{};
  duration planned{}; // the time in which faults begin
  std::optional<instant> ended{};
  chaos::verdict verdict = verdict::running;
  bool stopped = false; // early, by its user
  std::string trouble{};
  std::vector<blow> blows{};
  std::vector<event> events{}; // in the order of their noting; blows are in lane::fault too
  std::vector<finding> findings{};
  std::vector<series> requests{};
  std::string repeat{};  // the command that does the same faults again
  std::string console{}; // https://HOST:PORT/console; empty: there is none
  bool operator==(const outcome&) const = default;
};

} // namespace troupe::chaos
