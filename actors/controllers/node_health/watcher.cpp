#include "actors/controllers/node_health/watcher.hpp"

#include "actors/client/steady.hpp"
#include "actors/kernel/actor.hpp"
#include "actors/kernel/urgency.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace troupe::node_health {
namespace {

constexpr duration look_every = 1s;         // a vote is repeated as often
constexpr duration repeat_none_every = 10s; // a vote that no node is lost

struct watcher_state {
  watcher_state() = default;
  watcher_settings with;
  std::map<std::string, watcher_actor> masters; // the others
  std::map<std::string, member_id> numbers;     // of all that ever voted
  suspicion doubts;
  std::set<std::string> nodes;                        // that this master has a link to, or had
  std::set<std::string> lost;                         // by this master
  std::set<std::string> suspects;                     // as last published
  std::map<std::string, std::set<std::string>> votes; // of the others, as last told
  std::map<std::string, std::uint64_t> returning;     // of `lost`: the number of the open question
  std::uint64_t questions = 0;
  term_id term{};
  instant told{};
  bool outdated = true; // the board
  bool looks_soon = false;
  bool suspended = false; // as last published
};
using watcher_pointer = kernel::self_ptr<watcher_actor, watcher_state>;

/// Masters as voters need numbers: in the order of their first vote.
member_id voter(watcher_state& s, const std::string& master) {
  return s.numbers.emplace(master, member_id{s.numbers.size() + 1}).first->second;
}

void publish(watcher_pointer self) {
  auto& s = self->state;
  s.doubts.sizes(s.masters.size() + 1, s.nodes.size());
  auto suspects = s.doubts.suspects();
  bool suspended = s.doubts.suspended(client::steady(self));
  if (suspended) // nothing new for now
    std::erase_if(suspects, [&](const auto& n) { return !s.suspects.contains(n); });
  s.suspects = suspects;
  s.suspended = suspended;
  s.outdated = false;
  std::set<std::string> seen;
  if (suspended) // nobody reads it otherwise, and it is copied ten times a second
    std::set_difference(s.nodes.begin(), s.nodes.end(), s.lost.begin(), s.lost.end(),
                        std::inserter(seen, seen.end()));
  s.with.board->set({std::move(suspects), suspended, std::move(seen)});
}

void tell_others(watcher_pointer self) {
  auto& s = self->state;
  s.told = client::steady(self);
  lost_sight vote{s.with.self, {s.lost.begin(), s.lost.end()}};
  for (const auto& [name, master] : s.masters)
    self->tell(master, vote);
}

void take_vote(watcher_pointer self, const std::string& master, std::set<std::string> nodes) {
  auto& s = self->state;
  auto& before = s.votes[master];
  auto who = voter(s, master);
  if (nodes == before)
    return;
  for (const auto& n : before)
    if (!nodes.contains(n))
      s.doubts.found(who, n);
  for (const auto& n : nodes)
    if (!before.contains(n))
      s.doubts.lost(who, n, client::steady(self));
  before = std::move(nodes);
  s.outdated = true;
}

/// Who has left the cluster has no vote.
void know_masters(watcher_pointer self) {
  auto& s = self->state;
  auto before = std::exchange(s.masters, s.with.masters());
  s.outdated = s.outdated || before.size() != s.masters.size();
  s.doubts.sizes(s.masters.size() + 1, s.nodes.size());
  for (const auto& [name, handle] : before)
    if (!s.masters.contains(name))
      take_vote(self, name, {});
}

void look_at_node(watcher_pointer self, bool regular) {
  auto& s = self->state;
  auto now = client::steady(self);
  s.looks_soon = false;
  know_masters(self);
  if (auto term = s.with.term(); term != s.term) {
    s.term = term;
    s.doubts.leader_changed(now);
    self->after(s.doubts.resumes() - now, look_round{});
  }
  auto news = s.votes[s.with.self] != s.lost;
  take_vote(self, s.with.self, s.lost);
  if (news || (regular && (!s.lost.empty() || now - s.told >= repeat_none_every)))
    tell_others(self);
  if (s.outdated || s.suspended != s.doubts.suspended(now))
    publish(self);
}

/// Behind what waits in the mailbox: the links of many nodes come and go together.
void look_soon(watcher_pointer self) {
  if (self->state.outdated && !std::exchange(self->state.looks_soon, true))
    self->tell(watcher_actor{self}, look_round{});
}

/// After a reboot its dead pods are still ready in the API, and must not become endpoints again.
void find_node(watcher_pointer self, const kernel::identity& node) {
  auto& s = self->state;
  s.nodes.insert(node.name);
  if (!s.with.report_of || !s.lost.contains(node.name))
    return (void)s.lost.erase(node.name);
  const auto number = s.returning[node.name] = ++s.questions;
  self->ask(s.with.report_of(node), await_report{}, 2 * reports_within)
    .then([self, name = node.name, number](const result<pods_reported>&) {
      auto& h = self->state;
      if (const auto at = h.returning.find(name); at == h.returning.end() || at->second != number)
        return;
      h.returning.erase(name);
      h.lost.erase(name);
      h.outdated = true;
      look_soon(self);
    });
}

watcher_actor::behavior_type behave_watcher(watcher_pointer self, watcher_settings with) {
  self->state.doubts = suspicion{with.limits};
  self->state.with = std::move(with);
  self->state.masters = self->state.with.masters();
  self->after(0ns, look_round{.regular = true});
  return {
    [self](const kernel::link_up& m) {
      auto& s = self->state;
      s.outdated = true; // a master may be a new one
      if (m.peer.role == kernel::role::node)
        find_node(self, m.peer);
      look_soon(self);
    },
    [self](const kernel::link_down& m) {
      auto& s = self->state;
      s.outdated = true;
      if (m.peer.role == kernel::role::master) {
        // Its vote no longer counts; when it comes back it tells everything again.
        take_vote(self, m.peer.name, {});
      } else {
        s.nodes.insert(m.peer.name);
        s.lost.insert(m.peer.name);
        s.returning.erase(m.peer.name);
      }
      look_soon(self);
    },
    [self](const lost_sight& m) {
      if (self->state.masters.contains(m.master))
        take_vote(self, m.master, {m.nodes.begin(), m.nodes.end()});
      look_soon(self);
    },
    [self](const look_round& m) {
      if (m.regular)
        self->after(look_every, m);
      look_at_node(self, m.regular);
    },
  };
}

} // namespace

watcher_actor spawn_watcher(const kernel::place& at, watcher_settings with) {
  return kernel::put_first(
    kernel::spawn<watcher_actor, watcher_state>(at, behave_watcher, std::move(with)));
}

void register_types(kernel::message_types& types) {
  types.add<lost_sight>("lease.lost_sight");
  types.add<await_report>("node.await_report");
  types.add<pods_reported>("node.pods_reported");
}

} // namespace troupe::node_health
