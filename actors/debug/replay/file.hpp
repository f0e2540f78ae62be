// The file of a recording: JSON objects one after the other, a head and then steps. A step with
// `out` is a call of the controller, and what it gave (docs/debugger.md lists them). A test has the
// same form, indented and without messages.
#pragma once

#include "actors/debug/content.hpp"

namespace troupe::debug {

json head_of(const std::string& process, const std::string& path, instant began);
/// The `out` of a call that threw.
json thrown(const std::exception& e);

/// Looks into the text that it was read from. Steps become trees one at a time.
struct script {
  json head;
  std::string path; // of the actor
  std::vector<std::string_view> steps;
};

/// Fails with invalid, naming the line: no recording, a newer format, cut off, nested too deep.
result<script> read_script(std::string_view text);

} // namespace troupe::debug
