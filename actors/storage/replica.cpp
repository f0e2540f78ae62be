#include "actors/storage/replica.hpp"

#include "actors/kernel/pool.hpp"
#include "actors/kernel/urgency.hpp"
#include "actors/storage/host.hpp"
#include "actors/storage/identity.hpp"
#include "actors/storage/patience.hpp"
#include "store/machine/command.hpp"
#include "store/raft/wire.hpp"

#include <algorithm>

namespace troupe::storage {
namespace {

constexpr duration identity_deadline = 30s;

/// One that joins has a leader's letter before it has a list of members: it answers over the link
/// that brought it.
void meet(host_ptr self, member_id who) {
  auto& s = self->state;
  auto from = kernel::current_peer(*self);
  if (!from || s.peers.contains(who))
    return;
  auto address = from->name + "=";
  s.peers.emplace(who, known_peer{address, s.with.peer(who, address)});
}

/// Nothing is heard before this is written down.
void become(host_ptr self, store_identity now) {
  auto& s = self->state;
  if (s.membership.entering)
    return;
  s.membership.entering = true;
  kernel::run(
    *self, *s.with.reader,
    [files = s.with.store.files, directory = s.with.store.directory, now] {
      return save_identity(*files, directory, now);
    },
    identity_deadline)
    .then([self, now](const result<void>& saved) {
      auto& of = self->state;
      of.membership.entering = false;
      if (!saved)
        return;
      of.with.store.identity = now;
      of.with.store.damage.clear();
    });
}

/// One that joins a cluster which was restored or recovered belongs to that from its first letter
/// on.
void enter_group(host_ptr self, std::uint64_t group) {
  auto& s = self->state;
  bool fresh = s.core->members().members.empty() && s.applied == log_index{};
  auto now = s.with.store.identity;
  if (!fresh || std::exchange(now.group, group) != 0)
    return;
  become(self, now);
}

void take_letter(host_ptr self, const std::string& bytes, std::uint64_t group) {
  const auto& own = self->state.with.store;
  if (group != own.identity.group)
    return enter_group(self, group);
  auto l = raft::decode(bytes);
  if (!l || l->to != self->state.with.settings.raft.self)
    return;
  if (!own.damage.empty()) // the first letter to the one it is now: it was taken in
    return become(self, own.identity);
  if (self->state.core->members().find(l->from))
    self->state.membership.heard[l->from] = steady(self);
  else
    meet(self, l->from);
  step(self, raft::received{std::move(*l)});
}

/// With what has to be sealed sealed: nothing leaves this process in the clear.
std::string encoded(const store::transaction& what, const seal::keyring_ptr& keys,
                    std::uint32_t version) {
  if (!keys)
    return store::encode(what, version);
  auto sealed = what;
  for (auto& each : sealed.then)
    if (each.what == store::operation::kind::put)
      each.value = keys->seal(each.key, std::move(each.value));
  return store::encode(sealed, version);
}

kernel::reply<transacted> take_write(host_ptr self, const transact& m) {
  auto& s = self->state;
  if (s.proposals.under_way >= s.with.settings.max_waiting * (kernel::is_urgent(*self) ? 2 : 1))
    return kernel::answer(failure{.reason = reason::too_many_requests,
                                  .message = "too many writes are under way",
                                  .causes = {},
                                  .retry_after_seconds = 1});
  if (is_behind(self)) // it would be done, and not be seen here
    return kernel::answer(refused_for_room(self));
  auto to = self->promise<transacted>();
  gather_write(self,
               {encoded(m.what, s.with.store.keys, agreed_version(self)), to, makes_grow(m.what)},
               kernel::is_urgent(*self));
  return to;
}

/// As which member the master of this name is known here; nobody: not yet.
member_id id_of(host_ptr self, const std::string& name) {
  const auto& s = self->state;
  if (const auto* known = member_named(s.core->members(), name))
    return known->id;
  auto leads = s.peers.find(s.leadership.leader); // one that joins may hear it already
  return leads != s.peers.end() && name_of(leads->second.address) == name ? leads->first
                                                                          : raft::nobody;
}

kernel::reply<proposed> take_proposal(host_ptr self, const propose& m) {
  auto& s = self->state;
  if (m.commands.empty() || s.leadership.role != raft::role_name::leader)
    return proposed{};
  auto agreed = agreed_version(self);
  if (std::any_of(m.commands.begin(), m.commands.end(),
                  [agreed](const auto& c) { return store::version_of(c) > agreed; }))
    return proposed{}; // not all voters would understand it
  if (s.disk.read_only && std::any_of(m.commands.begin(), m.commands.end(), [](const auto& c) {
        return makes_grow(c);
      }))
    return kernel::answer(refused_for_room(self));
  auto to = self->promise<proposed>();
  auto from = kernel::current_peer(*self);
  gather_proposal(self, {m.commands, to, from ? id_of(self, from->name) : raft::nobody});
  return to;
}

void connection_stands(host_ptr self, const kernel::identity& peer) {
  if (peer.role != kernel::role::master)
    return; // a node may have a master's name
  self->state.membership.departing.erase(id_of(self, peer.name));
  meet_again(self, peer.name);
}

void connection_lost(host_ptr self, const kernel::identity& peer) {
  if (peer.role != kernel::role::master)
    return;
  auto id = id_of(self, peer.name);
  self->state.membership.heard.erase(id);
  self->state.membership.departing.erase(id);
  step(self, raft::connection_reset{id});
}

leadership leadership_now(host_ptr self) {
  const auto& s = self->state;
  leadership out{.term = s.leadership.term,
                 .leader = s.leadership.leader,
                 .leader_name = {},
                 .here = s.scope_told};
  if (const auto* m = s.core->members().find(out.leader))
    out.leader_name = name_of(m->address);
  return out;
}

raft::tick tick_of(const replica_host& s) {
  const auto timeout = s.with.settings.tick * s.with.settings.raft.election_ticks;
  return {patience(s.current ? s.current->count("") : 0, timeout)};
}

/// A leader's heartbeats go before the writes that wait here. A follower's tick stays behind the
/// leader's messages: it must not campaign because it has not read them.
void next_tick(host_ptr self) {
  const kernel::urgently beats{self->state.leadership.role == raft::role_name::leader};
  self->after(self->state.with.settings.tick, tick{});
}

void start(host_ptr self, replica_dependencies with) {
  auto& s = self->state;
  s.with = std::move(with);
  auto& from = s.with.store.recovered;
  s.snapshots.next = self->process().random("snapshots")() >> 1; // names differ between lives
  s.applied = s.upkeep.flushed = s.with.store.state->facts().applied;
  s.current = s.with.store.state->current();
  s.upkeep.compaction = store::compaction_schedule{s.with.settings.compact_after};
  auto& slice = s.with.settings.raft.max_apply_bytes;
  slice = std::min(slice, apply_slice);
  s.core = std::make_unique<raft::core>(s.with.settings.raft, std::move(from));
  reset_hub(self);
  note_members(self);
  const auto& members = s.core->members().members;
  if (members.size() == 1 && members.front().id == s.with.settings.raft.self)
    step(self, raft::campaign{});
  next_tick(self);
}

replica_interface::behavior_type behave(host_ptr self, replica_dependencies with) {
  start(self, std::move(with));
  return {
    [self](const transact& m) { return take_write(self, m); },
    [self](const get_view& m) { return take_view(self, m); },
    [self](const get_view_at& m) { return take_view_at(self, m); },
    [self](const get_history&) -> kernel::reply<history_of> {
      if (self->state.installing)
        return kernel::answer(
          failure{.reason = reason::unavailable, .message = "a snapshot is being installed"});
      tell_hub(self); // what it hears later is later than this
      return history_of{
        std::make_shared<const store::history>(self->state.with.store.state->past())};
    },
    [self](const get_leadership&) -> kernel::reply<leadership> { return leadership_now(self); },
    [self](const feed_at_once& m) -> kernel::reply<feed_stands> {
      self->state.followed.insert(m.prefix);
      tell_hub(self);
      return feed_stands{};
    },
    [self](const feed_later& m) {
      if (m.prefix)
        self->state.followed.erase(*m.prefix);
      else
        self->state.followed.clear();
    },
    [self](const letter_sent& m) { take_letter(self, m.bytes, m.group); },
    [self](const bulk_letter_sent& m) { take_letter(self, m.bytes, m.group); },
    [self](const propose& m) { return take_proposal(self, m); },
    [self](const ask_to_join& m) { return take_join(self, m); },
    [self](const ask_to_return& m) { return take_return(self, m); },
    [self](const list_members& m) { return take_list(self, m); },
    [self](const remove_member& m) { return take_removal(self, m); },
    [self](const ask_whether_member& m) { return take_question(self, m); },
    [self](const hand_over&) { return take_hand_over(self); },
    [self](const leader_leaves& m) { return note_departure(self, m); },
    [self](const kernel::link_up& m) { connection_stands(self, m.peer); },
    [self](const kernel::link_down& m) { connection_lost(self, m.peer); },
    [self](const tick&) {
      next_tick(self);
      step(self, tick_of(self->state));
      tell_hub(self);
      keep_up(self);
      keep_health(self);
      keep_members(self);
    },
    [self](const send_notices&) { send_held(self); },
    [self](const flush_queues&) {
      self->state.flush_scheduled = false;
      if (auto done = std::exchange(self->state.slice_applied, std::nullopt))
        step(self, raft::applied{*done});
      propose_waiting(self);
      ask_reads(self);
    },
  };
}

} // namespace

replica_handles spawn_replica(const kernel::place& at, replica_dependencies with) {
  auto spawned = kernel::spawn<replica_interface, replica_host>(at.with_mailbox(65'536), behave,
                                                                std::move(with));
  return {.local = spawned, .peers = spawned, .links = spawned, .leaving = spawned};
}

member_id member_of(std::string_view name, std::uint64_t number) {
  std::uint64_t h = 14695981039346656037U; // FNV-1a
  auto take = [&h](std::uint64_t c) { h = (h ^ c) * 1099511628211U; };
  for (unsigned char c : name)
    take(c);
  for (; number != 0; number >>= 8U)
    take(number & 0xffU);
  return member_id{h == 0 ? 1 : h};
}

member_id with_generation(member_id first, std::uint64_t generation) {
  return member_id{raw(first) + generation};
}

bool follows(member_id one, member_id before) {
  constexpr std::uint64_t most = 1U << 20; // generations; other names are far away
  return one - before < most;
}

std::string name_of(std::string_view member_address) {
  return std::string{member_address.substr(0, member_address.find('='))};
}

} // namespace troupe::storage
