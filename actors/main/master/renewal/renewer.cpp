#include "actors/main/master/renewal/renewer.hpp"

#include "actors/kernel/actor.hpp"
#include "actors/kernel/errors.hpp"
#include "actors/main/master/renewal/plan.hpp"

namespace troupe::renewal {

namespace {

result<renewed> sign(const renewer_dependencies& with, const std::optional<kernel::identity>& peer,
                     const renew& m, instant now) {
  if (!peer || peer->role != kernel::role::node)
    return failure{.reason = reason::forbidden,
                   .message = "only a node's certificate is renewed over a link"};
  OR_RETURN(auto asked, pki::signing_request::from_pem(m.request));
  OR_RETURN(auto granted, subject_for(peer->name, asked, with.taken()));
  if (with.skew && with.skew() != 0s) // the node would be locked out until that time has come
    return failure{.reason = reason::unavailable, .message = "the master's clock is off"};
  OR_RETURN(auto made, with.ca.sign(asked.public_key(), granted, now, with.life));
  return renewed{made.to_pem()};
}

} // namespace

renewer_actor spawn_renewer(const kernel::place& at, renewer_dependencies with) {
  using pointer = kernel::self_ptr<renewer_actor, kernel::stateless>;
  return kernel::spawn<renewer_actor, kernel::stateless>(
    at,
    [](pointer self, const renewer_dependencies& d) -> renewer_actor::behavior_type {
      return {[self, d](const renew& m) -> kernel::reply<renewed> {
        return kernel::answer(sign(d, kernel::current_peer(*self), m, self->now()));
      }};
    },
    std::move(with));
}

kernel::portal portal_of(const renewer_actor& by) {
  kernel::portal out{renewer_portal, by};
  out.accept<renew>({kernel::role::node});
  return out;
}

void register_renewal_types(kernel::message_types& types) {
  types.add<renew>("main.renew");
  types.add<renewed>("main.renewed");
}

} // namespace troupe::renewal
