// How a node asks for a certificate when TLS no longer takes its old one, and who gets one. Pure.
// docs/security.md says why this is sound.
#pragma once

#include "config/pki/certificate.hpp"

#include <map>
#include <optional>
#include <string>

namespace troupe::renewal {

/// JSON: the old certificate, the request (PEM) for the next, and the old key's signature of that.
result<std::string> write_plea(const pki::credential& old, const std::string& request);

struct plea {
  std::string node;
  pki::certificate old;
  pki::signing_request asks;
};
/// Fails with bad_request when it is malformed; with forbidden unless `ca` signed the old
/// certificate, that is a node's, and its key signed the request. Dates do not count here.
result<plea> read_plea(std::string_view body, const pki::certificate& ca);

/// What the cluster knows of that name.
struct standing {
  /// The latest sign of life: the Node's creation, its heartbeats, its Lease. None: no such Node.
  std::optional<instant> last_heard;
  /// Addresses that are not for nodes, each with the name of the master that has it, if any.
  std::map<std::string, std::string> reserved;
};
/// Of the JSON of a Node and of its Lease, which may be empty.
instant last_heard_of(std::string_view node, std::string_view lease);

/// What the next certificate is for. Fails with forbidden when the Node is gone, when the name was
/// in use after the old certificate's end, and as subject_for() does. A reserved address is granted
/// if the old certificate had it, or the master that has it bears the node's name.
result<pki::subject> grant(const plea& p, const standing& known);

} // namespace troupe::renewal
