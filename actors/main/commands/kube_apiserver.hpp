// The program under the name kube-apiserver, as the Go library's envtest starts it: one master
// without controllers, whose data lie below --cert-dir.
#pragma once

#include "config/base/result.hpp"

#include <string>
#include <vector>

namespace troupe::program {

/// `flags` are --NAME=VALUE. Runs until it is told to end; returns the exit code. Fails with
/// bad_request for a flag that no setting stands for.
result<int> run_as_kube_apiserver(const std::vector<std::string>& flags);

} // namespace troupe::program
