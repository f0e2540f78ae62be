// The parts of the JSON report, which a run's record has too. Times are seconds since it began.
#pragma once

#include "actors/chaos/model/outcome.hpp"

namespace troupe::chaos {

/// All but the lists that grow with the run: faults, events and requests.
nlohmann::json summary_json(const outcome& o);
nlohmann::json json_of(const outcome& o, const event& e);
/// Valid UTF-8 and safe for a terminal, whatever bytes its texts have. In one line unless indented.
std::string safe_dump(const nlohmann::json& tree, int indent = -1);

} // namespace troupe::chaos
