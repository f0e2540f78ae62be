#include "actors/controllers/controllers.hpp"

#include "actors/controllers/recorder.hpp"
#include "actors/controllers/shell/quota_waits.hpp"
#include "actors/controllers/shell/reconciler.hpp"
#include "actors/kernel/urgency.hpp"
#include "config/settings/master.hpp"

#include <algorithm>

namespace troupe::control {
namespace {

struct row {
  registration (*make)(const dependencies&);
  std::vector<std::string_view> names;
};

const std::vector<row>& table() {
  static const std::vector<row> rows = {
#define CONTROLLER(make, ...) {make, {__VA_ARGS__}},
#include "actors/controllers/table.def"
#undef CONTROLLER
  };
  return rows;
}

bool runs(const row& r, const selection& chosen) {
  return r.names.empty() || std::any_of(r.names.begin(), r.names.end(), [&](auto name) {
           return chosen.runs(name);
         });
}

kernel::spawned start(const kernel::place& at, const row& r, const dependencies& with) {
  auto recorded = recorder_at(at);
  auto what = recorded ? recorded->make(with, nullptr) : r.make(with);
  if (with.adapt)
    with.adapt(what);
  // Whole states of large clusters come as many tells at once.
  auto place = at.with_mailbox(8192);
  if (what.actor)
    return what.actor(place);
  reconciler_settings s{
    .what = std::move(what), .informers = with.informers, .api = with.api, .user = with.user};
  if (with.settings)
    s.at_once = with.settings->concurrent_syncs;
  return spawn_reconciler(place, std::move(s));
}

} // namespace

client::informer_actor warm::of(const resource& r) {
  auto at = all_.find(r);
  if (at == all_.end())
    at = all_.emplace(r, kernel::stable<client::informer_actor>{process_}).first;
  return at->second.handle();
}

kernel::child warm::child() const {
  kernel::tree out;
  for (const auto& [r, handle] : all_) {
    if (std::ranges::find(cold_, r) != cold_.end())
      continue;
    client::informer_settings with;
    with.what.group = r.group;
    with.what.version = r.version;
    with.what.resource = r.plural;
    with.what.from = user_;
    with.servers = servers_;
    out.children.push_back(
      {.name = r.group.empty() ? r.plural : r.plural + '.' + r.group,
       .spawn = [with](const kernel::place& at) { return client::spawn_informer(at, with); },
       .slot = handle.slot()});
  }
  return {.name = "informers", .spawn = kernel::subtree(std::move(out))};
}

kernel::child warm::while_leading(const resource& r, const client::api_actor& server) {
  of(r);
  cold_.push_back(r);
  const client::informer_settings with{
    .what = {.group = r.group, .version = r.version, .resource = r.plural, .from = user_},
    .servers = {server}};
  return {.name = r.plural + "-informer",
          .spawn =
            [with](const kernel::place& at) {
              return kernel::put_first(client::spawn_informer(at, with));
            },
          .slot = all_.at(r).slot()};
}

void add_controllers(kernel::tree& to, warm& informers, const dependencies& with) {
  for (const auto& r : table()) {
    if (!runs(r, with.chosen))
      continue;
    auto own = with;
    auto what = r.make(with);
    for (const auto& read : what.reads)
      own.informers.emplace(read, informers.of(read));
    if (!what.actor) // the reconciler listens while a quota refuses its writes
      own.informers.emplace(resource_quotas, informers.of(resource_quotas));
    to.children.push_back({.name = what.name, .spawn = [&r, own](const kernel::place& at) {
                             return start(at, r, own);
                           }});
  }
}

} // namespace troupe::control
