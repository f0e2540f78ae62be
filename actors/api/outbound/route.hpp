// Where a webhook or an aggregated API is, as a view of the store says. Pure.
#pragma once

#include "config/base/result.hpp"
#include "store/base/view.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace troupe::outbound {

struct route {
  std::string host; // a name or an address
  std::uint16_t port = 443;
  std::string kubelet; // the address of the node that passes the bytes on; empty: none does
  std::uint16_t kubelet_port = 0;
  std::string server_name; // what its certificate must cover
  std::string ca_bundle;   // PEM in base64; empty: the machine's authorities
  bool unverified = false; // insecureSkipTLSVerify
  bool as_proxy = false;   // the front proxy's certificate is shown
  std::string authority;   // the Host field
  std::string path;        // with its leading slash
  bool operator==(const route&) const = default;
};

/// All ways, one at least, to what a clientConfig or the spec of an APIService names: its URL, or
/// the ready endpoints of its Service. Fails with not_found (no Service), invalid (no such port, no
/// URL) or unavailable (no endpoint).
result<std::vector<route>> locate(const nlohmann::json& server, const store::view& view);

} // namespace troupe::outbound
