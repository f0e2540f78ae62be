// In which order a merged list stands: the patch's own order, with the server's other entries kept
// in place.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <string>
#include <string_view>
#include <unordered_map>

namespace troupe::patch {

/// Entries of a list are the same when these texts are: when their merge keys are equal, or of
/// primitives (empty `key`) when they themselves are. Empty for an object that lacks the key: it is
/// the same as no other.
std::string identity_of(const nlohmann::json& entry, std::string_view key);

/// Where each identity stands first in a list.
using first_places = std::unordered_map<std::string, std::size_t>;
first_places places_in(const nlohmann::json& list, std::string_view key);

/// The entries that `wanted` names in its order; the others in the order of `live`, each before the
/// first named one that it stood before in `live`.
nlohmann::json in_order(nlohmann::json merged, const nlohmann::json& wanted,
                        const first_places& live, std::string_view key);

/// Whether the entries of `list` that stay (no `$patch: delete`) are all in `order`, in its order.
bool follows_order(const nlohmann::json& list, const nlohmann::json& order, std::string_view key);

} // namespace troupe::patch
