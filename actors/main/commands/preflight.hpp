// The checks of `troupe preflight`, for commands that make them first.
#pragma once

#include "actors/main/commands/settings.hpp"
#include "runtime/preflight/judge.hpp"

namespace troupe::program {

/// `role`: master or node; empty: what the data directory is of, else both.
result<std::vector<preflight::finding>>
preflight_findings(const common_options& common, std::string role, const given_settings& set);
void print_findings(const std::vector<preflight::finding>& all);

} // namespace troupe::program
