// The machine's network programs: nft, iptables and the CNI plugins.
#pragma once

#include "config/base/result.hpp"

#include <string>
#include <vector>

namespace troupe::host {

/// Runs the program and returns its standard output. A name without '/' is looked up in PATH, then
/// in /usr/sbin and /sbin; not_found if it is in none. Any exit code but 0 is a failure with the
/// first line of its complaint; after 20 s it is killed. `environment`: NAME=VALUE, beside PATH.
result<std::string> output_of(std::vector<std::string> words, const std::string& input = {},
                              std::vector<std::string> environment = {});

/// The whole text; empty when it cannot be read.
std::string content_of(const std::string& path);

} // namespace troupe::host
