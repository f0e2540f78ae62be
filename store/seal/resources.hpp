// The resource names of an EncryptionConfiguration, as prefixes of the store's keys.
#pragma once

#include "config/base/result.hpp"

#include <string>

namespace troupe::seal {

/// The prefix (actors/api/pipeline/keys.hpp) of "secrets", "deployments.apps", "*.apps", "*." for
/// the core group, or "*.*". Fails with invalid on a name that cannot match any stored object. The
/// name of a custom resource is taken as it is: its definition may come later.
result<std::string> prefix_of_resource(const std::string& resource);

} // namespace troupe::seal
