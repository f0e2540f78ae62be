#include "actors/names/names.hpp"

namespace troupe::names {
namespace {

struct look_again {
  using local_only = void;
};
using names_interface = client::informed_actor::extend<proto::tell<look_again>>;

struct names_state {
  names_state() = default;
  names_dependencies with;
  revision services_told{};
  revision slices_told{};
};
using pointer = kernel::self_ptr<names_interface, names_state>;

void look(pointer self) {
  auto& s = self->state;
  if (s.with.follower->take_forgetting())
    s.services_told = s.slices_told = {};
  auto me = caf::actor_cast<client::informed_actor>(self);
  self->tell(s.with.services, client::inform{me, s.services_told});
  self->tell(s.with.slices, client::inform{me, s.slices_told});
  s.with.files->post([follower = s.with.follower] { follower->refresh(); });
  self->after(client::inform_every, look_again{});
}

void take(names_state& s, const client::informed::news& news) {
  auto of_services = news.resource == "services";
  (of_services ? s.services_told : s.slices_told) = news.upto;
  if (news.events.empty() && !news.whole)
    return; // a bookmark need not wake the server
  if (of_services)
    s.with.server->apply(dns::services_in(news.events, news.whole));
  else
    s.with.server->apply(dns::slices_in(news.events, news.whole));
}

} // namespace

client::informed_actor spawn_names(const kernel::place& at, names_dependencies with) {
  return kernel::spawn<names_interface, names_state>(
    at,
    [](pointer self, names_dependencies d) -> names_interface::behavior_type {
      self->state.with = std::move(d);
      look(self);
      return {[self](const client::informed& m) { take(self->state, *m.what); },
              [self](const look_again&) { look(self); }};
    },
    std::move(with));
}

} // namespace troupe::names
