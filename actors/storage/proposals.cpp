// Transactions on their way: gathered, proposed here or through the leader, answered when applied
// here.
#include "actors/storage/host.hpp"
#include "store/machine/command.hpp"

namespace troupe::storage {
namespace {

constexpr duration forward_deadline = 5s;
constexpr std::size_t forwards_at_once = 2; // unanswered; further writes gather

failure nothing_done(std::string why) {
  return {.reason = reason::unavailable,
          .message = std::move(why),
          .causes = {},
          .retry_after_seconds = 1};
}

void answer(host_ptr self, kernel::promise<transacted>& to, result<transacted> with) {
  if (to.open())
    --self->state.proposals.under_way;
  to.answer(std::move(with));
}

using promises = std::vector<kernel::promise<transacted>>;

void fail_all(host_ptr self, promises& all, const failure& why) {
  for (auto& p : all)
    answer(self, p, why);
}

/// The commands stand in the log from `first` on.
void place_all(host_ptr self, promises& all, log_index first, term_id term) {
  auto& s = self->state;
  for (std::size_t i = 0; i < all.size(); ++i) {
    auto at = first + i;
    s.proposals.placed.emplace(at, placed_write{term, all[i]});
    if (at > s.applied)
      continue;
    if (const auto& recent = s.proposals.recent; s.applied - at < recent.size()) {
      const auto& known = recent[recent.size() - 1 - (s.applied - at)];
      settle_write(self, at, known.term, &known.what);
    } else {
      fail_writes_up_to(
        self, at,
        {.reason = reason::timeout,
         .message = "the write's outcome is unknown: it was overtaken by a snapshot"});
    }
  }
}

/// One proposal for all: one letter to each follower, one write, one acknowledgement.
void propose_here(host_ptr self, std::vector<waiting_write> writes,
                  std::vector<waiting_proposal> of_peers) {
  auto& s = self->state;
  if (s.disk.read_only)
    std::erase_if(writes, [self](waiting_write& w) {
      if (w.grows)
        answer(self, w.to, refused_for_room(self));
      return w.grows;
    });
  if (writes.empty() && of_peers.empty())
    return;
  auto ticket = s.next_ticket++;
  raft::proposal p{.ticket = raft::ticket{ticket}, .commands = {}};
  auto& batch = s.proposals.tickets[ticket];
  for (auto& w : writes) {
    p.commands.push_back(share(std::move(w.command)));
    batch.own.push_back(std::move(w.to));
  }
  for (auto& w : of_peers) {
    batch.others.push_back({w.commands.size(), std::move(w.to), w.from});
    for (auto& c : w.commands)
      p.commands.push_back(share(std::move(c)));
  }
  step(self, std::move(p));
}

void propose_there(host_ptr self, const peer_actor& leader, std::vector<waiting_write> writes) {
  auto& s = self->state;
  propose question;
  auto number = s.next_ticket++;
  auto& waiting = s.proposals.forwarded[number];
  for (auto& w : writes) {
    question.commands.push_back(std::move(w.command));
    waiting.push_back(w.to);
  }
  self->ask(leader, std::move(question), forward_deadline).then([self, number](result<proposed> r) {
    auto those = std::move(self->state.proposals.forwarded.extract(number).mapped());
    propose_soon(self);
    if (!r)
      return fail_all(self, those, r.error());
    if (r->accepted)
      return place_all(self, those, r->first, r->term);
    if (r->busy)
      return fail_all(self, those,
                      {.reason = reason::too_many_requests,
                       .message = "too many writes are under way",
                       .causes = {},
                       .retry_after_seconds = 1});
    fail_all(self, those, nothing_done("the master that led leads no more"));
  });
}

/// A master alone sends no letters, and its log's thread merges the syncs.
std::optional<instant> batch_due(const replica_host& s) {
  return s.proposals.batch.due(s.leadership.role == raft::role_name::leader
                                 ? s.members.members.size() > 1
                                     && s.applied < s.proposals.last_placed
                                 : s.proposals.forwarded.size() >= forwards_at_once);
}

void note_batch_cause(proposals& of) {
  if (of.writes.empty() && of.of_peers.empty())
    of.batch_cause = kernel::trace::current_cause();
}

} // namespace

replica_host::~replica_host() {
  failure unknown{.reason = reason::timeout,
                  .message = "the write's outcome is unknown: the replica ended"};
  for (auto& [number, all] : proposals.forwarded)
    for (auto& p : all)
      p.answer(unknown);
  for (auto& [number, batch] : proposals.tickets) {
    for (auto& p : batch.own)
      p.answer(unknown);
    for (auto& p : batch.others)
      p.to.answer(unknown);
  }
  for (auto& [at, w] : proposals.placed)
    w.to.answer(unknown);
}

void gather_write(host_ptr self, waiting_write w, bool renewal) {
  auto& p = self->state.proposals;
  note_batch_cause(p);
  if (renewal)
    p.batch.add_renewal(w.command.size(), steady(self));
  else
    p.batch.add(1, w.command.size(), steady(self));
  ++p.under_way;
  p.writes.push_back(std::move(w));
  propose_soon(self);
}

void gather_proposal(host_ptr self, waiting_proposal p) {
  auto& s = self->state;
  note_batch_cause(s.proposals);
  std::size_t bytes = 0;
  for (const auto& c : p.commands)
    bytes += c.size();
  s.proposals.batch.add(p.commands.size(), bytes, steady(self));
  s.proposals.of_peers.push_back(std::move(p));
  propose_soon(self);
}

void propose_soon(host_ptr self) {
  auto& s = self->state;
  auto due = batch_due(s);
  if (!due)
    return;
  const kernel::trace::scope caused{s.proposals.batch_cause};
  auto now = steady(self);
  if (*due <= now)
    return schedule_flush(self);
  if (now < s.proposals.alarm && s.proposals.alarm <= *due)
    return; // that flush comes here again
  s.proposals.alarm = *due;
  self->after(*due - now, flush_queues{});
}

void propose_waiting(host_ptr self) {
  auto& s = self->state;
  if (auto due = batch_due(s); !due || steady(self) < *due)
    return propose_soon(self);
  s.proposals.batch.taken();
  auto writes = std::exchange(s.proposals.writes, {});
  auto of_peers = std::exchange(s.proposals.of_peers, {});
  if (s.leadership.role == raft::role_name::leader && !(writes.empty() && of_peers.empty()))
    return propose_here(self, std::move(writes), std::move(of_peers));
  for (auto& w : of_peers)
    w.to.answer(proposed{});
  if (writes.empty())
    return;
  auto leads = s.leadership.leader;
  bool takes = leads != raft::nobody && !s.membership.departing.contains(leads);
  auto leader = takes ? peer_of(self, leads) : peer_actor{};
  if (leader)
    return propose_there(self, leader, std::move(writes));
  for (auto& w : writes)
    answer(self, w.to, nothing_done("no master leads at the moment"));
}

void propose_command(host_ptr self, std::string command) {
  step(self, raft::proposal{.ticket = raft::ticket{0}, .commands = {share(std::move(command))}});
}

void answer_proposal(host_ptr self, const raft::answer& a) {
  auto& s = self->state;
  auto ticket = static_cast<std::uint64_t>(a.ticket);
  bool accepted = a.verdict == raft::verdict::accepted;
  bool busy = a.verdict == raft::verdict::too_busy;
  if (auto batch = s.proposals.tickets.extract(ticket)) {
    auto& [own, others] = batch.mapped();
    auto at = a.first.index + own.size();
    for (auto& part : others) {
      part.to.answer(proposed{.accepted = accepted,
                              .busy = busy,
                              .term = a.first.term,
                              .first = accepted ? at : log_index{}});
      at = at + part.commands;
      if (accepted)
        s.letters.awaited[part.from] = at - 1;
    }
    if (accepted) {
      s.proposals.last_placed = at - 1;
      return place_all(self, own, a.first.index, a.first.term);
    }
    return fail_all(self, own,
                    busy ? failure{.reason = reason::too_many_requests,
                                   .message = "too many writes are under way",
                                   .causes = {},
                                   .retry_after_seconds = 1}
                         : nothing_done("no master leads at the moment"));
  }
  if (auto join = s.membership.join_tickets.extract(ticket)) {
    auto w = std::move(join.mapped());
    if (!accepted)
      return w.to.answer(join_answered{false});
    w.at = a.first.index;
    s.membership.joins.push_back(std::move(w));
    return settle_members(self);
  }
  if (auto removal = s.membership.removal_tickets.extract(ticket))
    answer_removal(self, std::move(removal.mapped()), a);
}

void settle_write(host_ptr self, log_index at, term_id term, const store::outcome* outcome) {
  auto& s = self->state;
  auto [from, to] = s.proposals.placed.equal_range(at);
  for (auto it = from; it != to; it = s.proposals.placed.erase(it)) {
    auto& w = it->second;
    if (w.term == term)
      answer(self, w.to, transacted{*outcome, s.current});
    else // another leader's entry stands where ours would have: ours never will
      answer(self, w.to, nothing_done("the leader changed before the write was safe"));
  }
}

void fail_writes_up_to(host_ptr self, log_index at, const failure& why) {
  auto& s = self->state;
  auto end = s.proposals.placed.upper_bound(at);
  for (auto it = s.proposals.placed.begin(); it != end; it = s.proposals.placed.erase(it))
    answer(self, it->second.to, why);
}

} // namespace troupe::storage
