// Scenarios from YAML files (docs/chaos-scenarios.md), and those that the program has.
#pragma once

#include "actors/chaos/model/scenario.hpp"

#include <functional>

namespace troupe::chaos {

/// Gives the text of a file that a scenario names, as UTF-8.
using file_reader = std::function<result<std::string>(const std::string& name)>;

/// `text` is UTF-8. Fails with bad_request: "FILE:LINE: what is wrong; the fix".
/// Without `files`, a scenario that names one is refused.
result<scenario> read_scenario(std::string_view text, std::string_view file,
                               const file_reader& files = {});

struct built_in {
  std::string_view name;
  std::string_view text; // of examples/chaos/scenarios/NAME.yaml
};
/// By name.
std::span<const built_in> built_ins();

/// The short form, for a user's own application.
struct short_form {
  std::vector<std::string> kill;   // actors, masters, nodes, pods, containers
  std::vector<std::string> probes; // see probe::url
  std::vector<std::string> expect; // KIND/NAME
  std::string ns = "default";
};
/// Fails with bad_request, naming the option.
result<scenario> scenario_of(const short_form& wishes);

} // namespace troupe::chaos
