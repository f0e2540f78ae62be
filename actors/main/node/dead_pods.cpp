#include "actors/main/node/dead_pods.hpp"

#include "actors/kernel/actor.hpp"
#include "config/api/views/pod.hpp"
#include "config/base/board.hpp"
#include "runtime/host/files.hpp"

#include <algorithm>
#include <fcntl.h>

namespace troupe::program {
namespace {

struct ask_for_pods {
  using local_only = void;
};
struct report_overdue {
  using local_only = void;
};
using dead_pods_actor =
  node_health::report_actor::extend<proto::tell<client::informed>, proto::tell<ask_for_pods>,
                                    proto::tell<report_overdue>>;

struct dead_pods_state {
  dead_pods_state() = default;
  client::informer_actor pods;
  revision told{};
  std::map<std::string, revision> unreported; // by uid: the version that says it is ready
  std::shared_ptr<board<bool>> reported;      // outlives a restart of the actor
  std::vector<kernel::promise<node_health::pods_reported>> askers;
};
using dead_pods_pointer = kernel::self_ptr<dead_pods_actor, dead_pods_state>;

void end_report(dead_pods_state& s) {
  s.reported->set(true);
  s.unreported.clear();
  for (auto& one : std::exchange(s.askers, {}))
    one.answer(node_health::pods_reported{});
}

void note_reports(dead_pods_pointer self, const client::informed::news& news) {
  auto& s = self->state;
  if (s.reported->get())
    return;
  const bool first = std::exchange(s.told, news.upto) == revision{};
  if (first)
    self->after(node_health::reports_within, report_overdue{});
  for (const auto& e : news.events) {
    const auto& meta = e.of->meta;
    if (first) {
      if (const auto pod = views::pod::from(*e.of); pod && pod->ready())
        s.unreported.emplace(meta.uid, meta.version);
    } else if (auto at = s.unreported.find(meta.uid);
               at != s.unreported.end() && at->second != meta.version) {
      s.unreported.erase(at);
    }
  }
  if (s.unreported.empty())
    end_report(s);
}

dead_pods_actor::behavior_type follow_reports(dead_pods_pointer self, client::informer_actor pods,
                                              std::shared_ptr<board<bool>> reported) {
  self->state.pods = std::move(pods);
  self->state.reported = std::move(reported);
  const auto subscribe = [self] {
    const auto& s = self->state;
    if (s.reported->get()) // the informer forgets who is silent
      return;
    self->tell(s.pods, client::inform{caf::actor_cast<client::informed_actor>(self), s.told});
    self->after(client::inform_every, ask_for_pods{});
  };
  subscribe();
  return {
    [self](const node_health::await_report&) -> kernel::reply<node_health::pods_reported> {
      if (self->state.reported->get())
        return node_health::pods_reported{};
      return self->state.askers.emplace_back(self->promise<node_health::pods_reported>());
    },
    [self](const client::informed& m) { note_reports(self, *m.what); },
    [subscribe](const ask_for_pods&) { subscribe(); },
    [self](const report_overdue&) { end_report(self->state); },
  };
}

} // namespace

bool pods_run_in(const std::string& cgroup) {
  const runtime::descriptor proc{open("/proc", O_RDONLY | O_CLOEXEC)};
  return std::ranges::any_of(runtime::names_in(proc), [&](const std::string& pid) {
    return pid.find_first_not_of("0123456789") == std::string::npos
           && runtime::text_of("/proc/" + pid + "/cgroup").find(":" + cgroup + "/")
                != std::string::npos
           && !runtime::text_of("/proc/" + pid + "/cmdline").empty(); // else it has ended
  });
}

kernel::child dead_pods_child(const client::informer_actor& pods) {
  return {.name = "dead-pods",
          .spawn = [pods, reported = std::make_shared<board<bool>>()](const kernel::place& at) {
            return kernel::spawn<dead_pods_actor, dead_pods_state>(at, follow_reports, pods,
                                                                   reported);
          }};
}

} // namespace troupe::program
