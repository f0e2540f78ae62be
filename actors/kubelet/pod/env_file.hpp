// Files of variables that one container writes for the next (fileKeyRef).
#pragma once

#include "config/base/result.hpp"

#include <string>
#include <string_view>

namespace troupe::kubelet {

/// The first value of `key` among lines of KEY='value'. Fails with not_found without one; with
/// invalid when a line before it is wrong. No failure quotes the file: it may hold secrets.
[[nodiscard]] result<std::string> value_in_file(std::string_view bytes, const std::string& key);

} // namespace troupe::kubelet
