// POST /troupe/certificate on a master: answers the pleas of nodes (plea.hpp).
#pragma once

#include "actors/api/http/server.hpp"
#include "actors/client/protocol.hpp"
#include "actors/kernel/place.hpp"
#include "config/pki/certificate.hpp"

#include <caf/typed_actor.hpp>

#include <functional>
#include <map>
#include <memory>

namespace troupe::renewal {

struct pleaded {
  using local_only = void;
  std::shared_ptr<const http::request> what;
  http::responder to;
};
using registrar_actor = caf::typed_actor<proto::tell<pleaded>>;

struct registrar_dependencies {
  client::api_actor api;
  pki::authority ca;
  duration life; // of what it signs
  /// As standing::reserved.
  std::function<std::map<std::string, std::string>()> reserved;
};
/// Answers with a certificate or a Status: 400, 403, 405, 429 (too many at once), 503.
registrar_actor spawn_registrar(const kernel::place& at, registrar_dependencies with);

/// 200, with certificates as its body.
http::response pem_response(std::string pem);

} // namespace troupe::renewal
