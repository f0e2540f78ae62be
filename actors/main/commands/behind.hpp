// Which actors are behind, for `troupe status`. Pure.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace troupe::program {

/// Of the rows of all actors, those whose oldest message has waited 250 ms or more: the one that is
/// furthest behind first. Rows of earlier releases do not say, and are left out.
nlohmann::json behind_of(const nlohmann::json& actors);

/// A line for each of the first five of those, and one that counts the rest.
std::string behind_lines(const nlohmann::json& behind);

} // namespace troupe::program
