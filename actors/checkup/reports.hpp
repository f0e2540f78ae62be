// Findings as a Node's condition, an Event, a field of /troupe/status and metrics. Pure.
#pragma once

#include "actors/checkup/ledger.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>

namespace troupe::checkup {

/// A Node's conditions: of its node, and of the master of the same name.
inline constexpr const char* machine_condition = "MachineProblem";
inline constexpr const char* master_condition = "MasterProblem";

struct verdict {
  bool wrong = false;
  bool unfit = false;
  std::string reason;  // of the worst
  std::string message; // a line "REASON: FOUND; fix: FIX" for each of the worst eight
  bool operator==(const verdict&) const = default;
};
verdict verdict_of(const ledger& in);

/// What that condition of a Node lists; none unless it is True. The first is unfit if the Node is
/// not Ready because of it.
findings findings_in(const nlohmann::json& node, std::string_view condition);

/// The strategic merge patch of a Node's status that makes MasterProblem say this; none: it does,
/// or nothing is wrong and the Node has no such condition.
std::optional<nlohmann::json> master_patch(const nlohmann::json& node, const verdict& is,
                                           instant now);

struct reporter {
  std::string name; // of the process
  bool is_master = false;
  std::string node_uid; // empty: no Node has its name
};
/// In the namespace default. Its name is the same whenever it is made of this event.
nlohmann::json event_object(const event& what, const reporter& by);

/// An array of {check, severity, reason, found, fix, since}.
nlohmann::json as_json(const ledger& in);
nlohmann::json as_json(const finding& one);
/// Prometheus' text format.
std::string metrics_of(const ledger& in);

} // namespace troupe::checkup
