#include "actors/names/names.hpp"

#include "runtime/host/resolv.hpp"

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

/// Blocks.
void follow_resolv_conf(dns::server& server, const std::string& file, const std::string& own) {
  std::vector<dns::upstream> found;
  for (const auto& text : runtime::read_resolv(file).servers)
    if (auto one = dns::parse_upstream(text); one && text != own)
      found.push_back(*one);
  if (!found.empty()) // else the file is perhaps being written
    server.forward({}, std::move(found));
}

void look(pointer self) {
  const auto& s = self->state;
  auto me = caf::actor_cast<client::informed_actor>(self);
  self->tell(s.with.services, client::inform{me, s.services_told});
  self->tell(s.with.slices, client::inform{me, s.slices_told});
  if (!s.with.resolv_conf.empty())
    s.with.files->post([server = s.with.server, file = s.with.resolv_conf,
                        own = s.with.own_address] { follow_resolv_conf(*server, file, own); });
  self->after(client::inform_every, look_again{});
}

void take(names_state& s, const client::informed::news& news) {
  if (news.resource == "services") {
    s.services_told = news.upto;
    s.with.server->apply(dns::services_in(news.events, news.whole));
  } else {
    s.slices_told = news.upto;
    s.with.server->apply(dns::slices_in(news.events, news.whole));
  }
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
