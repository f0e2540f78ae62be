// Whether a machine may found or join in its directories without harming what else is there.
#pragma once

#include "actors/main/join/token.hpp"

#include <string>

namespace troupe::join {

/// Fails with conflict, naming the file, when a master or node would replace or remove something
/// that Troupe did not make, or that belongs to another cluster than the one whose CA has `ca_hash`
/// ("sha256:..."). Writes nothing.
result<void> check_vacant(role r, const std::string& data_dir, const std::string& pki_dir,
                          const std::string& ca_hash);

/// Whether `pki_dir` holds only what a Troupe node got when it joined, which the next join
/// replaces.
bool is_of_former_node(const std::string& pki_dir);

} // namespace troupe::join
