// Asking masters over HTTPS, without a certificate of one's own and whatever the clocks say.
#pragma once

#include "config/base/clock.hpp"
#include "config/pki/certificate.hpp"

#include <string>
#include <vector>

namespace troupe::renewal {

/// GET: the certificates of the cluster's CAs, as PEM.
inline constexpr auto authorities_path = "/troupe/authorities";
/// POST: a node's plea (plea.hpp); the answer is its certificate, as PEM.
inline constexpr auto plea_path = "/troupe/certificate";

/// A master's API.
struct master_at {
  std::string name;
  std::string host;
  std::uint16_t port = 0;
};

struct visited {
  std::string master;
  duration skew{};                           // its clock minus ours, to a few seconds
  std::vector<pki::certificate> authorities; // none from an earlier version
};
/// Those that answer within 2 s, and show a certificate of `ca`.
std::vector<visited> visit(const std::vector<master_at>& masters, const pki::certificate& ca);

/// Sends the plea to one master after the other, for 5 s each. The failure is a master's refusal if
/// there was one (forbidden), else the last.
result<std::string> send_plea(const std::vector<master_at>& masters, const pki::certificate& ca,
                              const std::string& plea);

} // namespace troupe::renewal
