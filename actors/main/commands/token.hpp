// Join tokens on the command line.
#pragma once

#include "actors/main/join/token.hpp"
#include "config/kubeconfig/kubeconfig.hpp"

namespace troupe::program {

/// `troupe join ...` with that token, for the cluster of that kubeconfig.
result<std::string> join_line(const kubeconfig::access& cluster, const join::token& with,
                              join::role as);

/// The value of --token, else what --token-file holds; empty: neither is given.
result<std::string> given_token(const std::string& token, const std::string& file);

} // namespace troupe::program
