// Configuration files, read so that nothing in them is silently dropped.
#pragma once

#include "config/base/result.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string_view>

namespace troupe::codec {

/// The one document of `text` (YAML or JSON); null when it has none. Empty documents, as around a
/// leading or trailing `---`, do not count.
///
/// `form` says in YAML what may stand in it: a mapping lists the fields that are allowed, a list
/// has one entry that stands for all, and `text`, `boolean` and `any` name the type of a value.
///
///     {kind: text, rules: [{verbs: [text], omit: boolean}], metadata: any}
///
/// A field may be missing or null. Fails with bad_request when the text is malformed, and with
/// invalid, naming the field, on a second document, a key that stands twice, an unknown field and a
/// value of another type.
result<nlohmann::json> read_strictly(std::string_view text, std::string_view form);

} // namespace troupe::codec
