// Paths in a pod's spec must not lead out of the directory that they are meant for.
#pragma once

#include "actors/api/rules/checks.hpp"

namespace troupe::rules {

/// What a path must be; each includes those before it.
enum class path_rule : std::uint8_t {
  no_backstep, // no segment is `..`
  relative,    // and it does not begin with `/`
  volume_file, // and it is not empty, nor begins with `..` as the node's own files in a volume do
};

/// Adds at most one error, at `at`.
void check_path(const std::string& path, path_rule rule, const field_path& at, field_errors& out);

/// The profiles that the old seccomp annotations of a pod or a template name.
void check_profile_annotations(const json& annotations, const field_path& at, field_errors& out);

} // namespace troupe::rules
