// The records that a selection can match, found by an index instead of a scan.
#pragma once

#include "config/api/selector.hpp"
#include "config/schema/schema.hpp"
#include "store/base/view.hpp"

#include <functional>

namespace troupe::pipeline {

/// What every stored object must have that is selected below `prefix`: see api::required_values().
api::label_selector required_of(const schema::resource& of, std::string_view prefix,
                                const api::label_selector& labels,
                                const api::field_selector& fields);

/// As view::scan, but may leave out records that lack what is `required`.
void scan_candidates(const store::view& view, const schema::resource& of,
                     const api::label_selector& required, const store::range& r,
                     const std::function<bool(const store::record_ptr&)>& visit);

} // namespace troupe::pipeline
