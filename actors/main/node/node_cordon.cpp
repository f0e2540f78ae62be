#include "actors/main/node/node_cordon.hpp"

#include "config/api/peek.hpp"
#include "config/pki/files.hpp"

#include <iostream>
#include <mutex>
#include <unistd.h>

namespace troupe::program {
namespace {

struct cordon_tick {
  using local_only = void;
};
using cordon_actor = client::informed_actor::extend<proto::tell<cordon_tick>>;

struct cordon_state {
  cordon_state() = default;
  cordon_dependencies with;
  revision told{};
};
using cordon_pointer = kernel::self_ptr<cordon_actor, cordon_state>;

std::string cordon_file(const cordon_dependencies& with) { return with.data_dir + "/cordoned"; }

void save_cordon(const cordon_dependencies& with) {
  static std::mutex saving; // else an older value may be written last
  const std::lock_guard alone{saving};
  if (!with.boards->cordoned.get())
    unlink(cordon_file(with).c_str());
  else if (auto saved = pki::write_file(cordon_file(with), "", pki::secrecy::open); !saved)
    std::cerr << "troupe: remember the cordon: " << saved.error().message << std::endl;
}

void ask_for_nodes(cordon_pointer self) {
  self->tell(self->state.with.nodes,
             client::inform{caf::actor_cast<client::informed_actor>(self), self->state.told});
  self->after(client::inform_every, cordon_tick{});
}

void note_cordon(cordon_state& s, const client::informed::news& news) {
  s.told = news.upto;
  for (const auto& e : news.events) {
    if (!e.of || e.of->meta.name != s.with.node)
      continue;
    s.with.version->set(e.of->meta.version);
    const bool cordoned = api::peek_raw(*e.of->body, {"spec", "unschedulable"}) == "true";
    if (cordoned == s.with.boards->cordoned.get())
      continue;
    s.with.boards->cordoned.set(cordoned);
    s.with.files->post([with = s.with] { save_cordon(with); });
  }
}

} // namespace

kernel::child cordon_keeper(cordon_dependencies with) {
  with.boards->cordoned.set(access(cordon_file(with).c_str(), F_OK) == 0);
  return {.name = "cordon", .spawn = [with](const kernel::place& at) {
            return kernel::spawn<cordon_actor, cordon_state>(
              at,
              [](cordon_pointer self, cordon_dependencies d) -> cordon_actor::behavior_type {
                self->state.with = std::move(d);
                ask_for_nodes(self);
                return {[self](const client::informed& m) { note_cordon(self->state, *m.what); },
                        [self](const cordon_tick&) { ask_for_nodes(self); }};
              },
              with);
          }};
}

} // namespace troupe::program
