// Whom the node asks for names.
#pragma once

#include "runtime/base/types.hpp"

#include <string>

namespace troupe::runtime {

/// As glibc reads resolv.conf: the first three servers that are addresses, the last `search` or
/// `domain`, and of each option the last. It also takes CRLF, and comments after any word.
dns_config parse_resolv(std::string_view text);

/// What resolv.conf says, as pods can use it: systemd-resolved answers at an address that exists on
/// the node only, and writes whom it asks itself to the file `behind`. No file says nothing.
dns_config read_resolv(const std::string& path,
                       const std::string& behind = "/run/systemd/resolve/resolv.conf");

} // namespace troupe::runtime
