// The content of messages as JSON, for people and for recordings; and messages made of JSON.
#pragma once

#include "actors/kernel/debug/envelope.hpp"
#include "config/api/object.hpp"

#include <caf/fwd.hpp>
#include <nlohmann/json.hpp>

namespace troupe::debug {

using nlohmann::json;

/// One line of ASCII, whatever bytes its strings have.
std::string line_of(const json& tree);

/// An object, a list or a patch as a tree, without managed fields, and with tokens and the values
/// of Secrets masked. `resource`: the plural, for a patch, which names no kind. What is no JSON
/// becomes its length.
json shown_body(std::string_view body, std::string_view resource = {});
/// Likewise, with its resourceVersion.
json shown_object(const api::object& o);
/// Back again. Fails with bad_request without kind, name or a resourceVersion that is a number.
result<api::object_ptr> object_from(const json& tree);

/// type, kind, sender, object, cause.
json shown_envelope(const kernel::envelope& about);
/// Null for a type that has no `inspect` and is none of the API's. Of a batch of objects, those
/// beyond about `most` bytes are only counted.
json shown_content(const caf::type_erased_tuple& content, std::size_t most);

/// The types that can be injected, each with an example of its JSON.
const json& injectable();
/// Fails with bad_request, and says how it should look.
result<caf::message> make_injected(const std::string& type, std::string_view body);

} // namespace troupe::debug
