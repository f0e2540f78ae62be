// On a master: signs the next certificates of the nodes that are linked with it (portal
// "certificates"). Who asks is who the link's certificate says.
#pragma once

#include "actors/kernel/inspect.hpp"
#include "actors/kernel/links/links.hpp"
#include "actors/kernel/place.hpp"
#include "actors/kernel/protocol.hpp"
#include "actors/kernel/types.hpp"
#include "config/pki/certificate.hpp"

#include <caf/typed_actor.hpp>

#include <functional>
#include <set>
#include <string>

namespace troupe::renewal {

/// A new certificate is asked for.
struct renew {
  std::string request; // PEM
};
struct renewed {
  std::string certificate; // PEM
};
template <class F> auto inspect(F& f, renew& m) {
  return f(caf::meta::type_name("main.renew"), m.request);
}
template <class F> auto inspect(F& f, renewed& m) {
  return f(caf::meta::type_name("main.renewed"), m.certificate);
}

inline constexpr auto renewer_portal = "certificates";
using renewer_actor = caf::typed_actor<proto::ask<renew, renewed>>;

struct renewer_dependencies {
  pki::authority ca;
  duration life; // of what it signs
  /// Addresses that no node may have a certificate for.
  std::function<std::set<std::string>()> taken;
  /// How far a fault has moved this process's clock. TLS goes by the machine's. Null: not at all.
  std::function<duration()> skew{};
};
/// Fails with forbidden for whoever is no node, and as subject_for() says.
renewer_actor spawn_renewer(const kernel::place& at, renewer_dependencies with);

/// What nodes may say to it.
kernel::portal portal_of(const renewer_actor& by);

void register_renewal_types(kernel::message_types& types);

} // namespace troupe::renewal
