// Kubeconfigs as kubectl uses them for a person: merged, and with credentials from elsewhere.
#pragma once

#include "config/kubeconfig/kubeconfig.hpp"

#include <vector>

namespace troupe::kubeconfig {

/// The first file that has a cluster, user or context of a name, or a current context, gives it;
/// paths are relative to that file. Reads `tokenFile`, and runs the `exec` plugin of the chosen
/// user and waits for it. Fails on `auth-provider` and on passwords.
result<access> load_as_user(const std::vector<std::filesystem::path>& files,
                            const std::string& context = {});

} // namespace troupe::kubeconfig
