#include "actors/main/master/renewal/keeper.hpp"

#include "actors/kernel/actor.hpp"

#include <iostream>

namespace troupe::renewal {

namespace {

constexpr duration look_deadline = 2min;
constexpr duration answer_deadline = 5s;
constexpr duration after_failure = 10s;

struct keeper_state {
  keeper_state() = default;
  std::shared_ptr<const keeper_dependencies> with;
  std::size_t turn = 0; // which master is asked next
};
using pointer = kernel::self_ptr<keeper_actor, keeper_state>;

void go_on(pointer self, const result<step>& done);

void hand_back(pointer self, const result<std::string>& made) {
  const auto& d = *self->state.with;
  auto work = [files = d.files, around = surroundings{d.masters(), d.linked()}, clock = d.clock,
               made]() -> result<step> { return files->answered(made, around, clock()); };
  kernel::run(*self, *d.thread, work, look_deadline).then([self](const result<step>& done) {
    go_on(self, done);
  });
}

void ask_master(pointer self, const std::string& request) {
  auto masters = self->state.with->signers();
  if (masters.empty())
    return hand_back(self, failure{.message = "no master is known"});
  self->ask(masters[self->state.turn++ % masters.size()], renew{request}, answer_deadline)
    .then([self](const result<renewed>& r) {
      hand_back(self, r ? result<std::string>{r->certificate} : result<std::string>{r.error()});
    });
}

void go_on(pointer self, const result<step>& done) {
  if (!done) {
    std::cerr << "look at the certificates: " << done.error().message << std::endl;
    return self->after(after_failure, look_at_certificates{});
  }
  const auto& d = *self->state.with;
  const auto before = d.kept->get();
  d.kept->set(done->held);
  for (const auto& [name, one] : done->held)
    if (const auto& was = before.at(name).cert;
        was.native() != one.cert.native() && was.to_pem() != one.cert.to_pem())
      d.use(name, one);
  if (!done->request.empty())
    return ask_master(self, done->request);
  self->after(done->wait, look_at_certificates{});
}

void look(pointer self) {
  const auto& d = *self->state.with;
  auto work = [files = d.files, around = surroundings{d.masters(), d.linked()},
               clock = d.clock]() -> result<step> { return files->look(around, clock()); };
  kernel::run(*self, *d.thread, work, look_deadline).then([self](const result<step>& done) {
    go_on(self, done);
  });
}

} // namespace

keeper_actor spawn_keeper(const kernel::place& at, keeper_dependencies with) {
  return kernel::spawn<keeper_actor, keeper_state>(
    at,
    [](pointer self, keeper_dependencies d) -> keeper_actor::behavior_type {
      self->state.with = std::make_shared<const keeper_dependencies>(std::move(d));
      look(self);
      return {[self](const look_at_certificates&) { look(self); }};
    },
    std::move(with));
}

std::vector<master_at> apis_of(const program::masters_known& known, const std::string& but) {
  std::vector<master_at> out;
  for (const auto& m : known.all)
    if (m.name != but)
      out.push_back({m.name, program::host_of(m.address), known.api_port});
  return out;
}

std::string metrics_of(const certificates& all) {
  std::string out = "# TYPE troupe_certificate_expiration_timestamp_seconds gauge\n";
  for (const auto& [name, one] : all) {
    auto ends = one.cert.not_after().time_since_epoch();
    out += "troupe_certificate_expiration_timestamp_seconds{certificate=\"" + name + "\"} "
           + std::to_string(std::chrono::duration_cast<std::chrono::seconds>(ends).count()) + "\n";
  }
  return out;
}

} // namespace troupe::renewal
