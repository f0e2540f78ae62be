// What a replica does now and then: flush, cut the log, compact, take in learners, try again.
#include "actors/kernel/pool.hpp"
#include "actors/storage/host.hpp"
#include "store/machine/command.hpp"

namespace troupe::storage {
namespace {

constexpr duration upkeep_every = 1s;
constexpr duration flush_deadline = 5min;
constexpr duration prepare_deadline = 1min;
constexpr std::uint64_t spare_room = 256U << 20U; // beside the reserve
constexpr duration promote_every = 500ms;
constexpr std::size_t sweep_rows = 2000; // per tick
constexpr std::uint64_t quiet = 10;      // entries in a second, at most
constexpr std::uint64_t many = 1000;     // entries not flushed: their memory is worth giving back
constexpr std::size_t reseal_rows = 500; // per tick
constexpr std::uint64_t much = 1U << 20U; // bytes of entries: as `many`

/// The log below what the engine holds durably is not needed any more; nor is, in a quiet second,
/// the memory that writes take for a while.
void flush(host_ptr self) {
  auto& s = self->state;
  auto idle = s.with.trim && s.applied - std::exchange(s.upkeep.applied, s.applied) <= quiet;
  auto heavy = s.upkeep.untrimmed >= much;
  auto wanted = !idle ? s.with.settings.flush_entries : heavy || s.upkeep.trim_again ? 0 : many;
  if (s.upkeep.flushing || s.installing || s.applied - s.upkeep.flushed < wanted)
    return;
  s.upkeep.flushing = true;
  if (idle) {
    s.upkeep.untrimmed = 0;
    s.upkeep.trim_again = heavy; // the hub lets go of its changes up to a second later
  }
  auto engine = s.with.store.engine;
  auto trim = idle ? s.with.trim : nullptr;
  kernel::run(
    *self, *s.with.reader,
    [engine, trim]() -> result<log_index> {
      CHECK_RETURN(engine->flush());
      if (trim)
        trim();
      return engine->durable_applied();
    },
    flush_deadline)
    .then([self](const result<log_index>& durable) {
      self->state.upkeep.flushing = false;
      if (!durable)
        return;
      self->state.upkeep.flushed = *durable;
      step(self, raft::compact{*durable});
    });
}

/// The log's next segment is there before the writer needs it; but it is not what fills the disk.
void prepare_log(host_ptr self) {
  auto& s = self->state;
  auto log = s.with.store.log;
  bool room = s.disk.facts.free_bytes > s.disk.facts.reserve_bytes + spare_room;
  if (s.log.preparing || !room || !log->wants_spare())
    return;
  s.log.preparing = true;
  kernel::run(
    *self, *s.with.reader, [log] { return log->prepare(); }, prepare_deadline)
    .then(
      [self](const result<void>&) { self->state.log.preparing = false; }); // full: the writer tells
}

/// Nothing was written for a while: what was written last can be told from a torn tail from now on.
void mark_log_end(host_ptr self) {
  auto& s = self->state;
  auto rests = std::exchange(s.log.durable_before, s.log.durable) == s.log.durable;
  if (!rests || s.log.writing || !s.log.orders.empty() || s.log.marked == s.log.durable)
    return;
  s.log.marked = s.log.durable;
  auto log = s.with.store.log;
  kernel::run(
    *self, *s.with.writer, [log] { return log->mark_end(); }, prepare_deadline)
    .then([self](const result<void>& done) {
      if (!done)
        self->fail(done.error());
    });
}

void compact(host_ptr self) {
  auto& s = self->state;
  if (!s.scope_told) {
    s.upkeep.compaction = store::compaction_schedule{s.with.settings.compact_after};
    return;
  }
  if (auto due = s.upkeep.compaction.note(s.current->at(), steady(self)))
    propose_command(
      self, store::encode(store::command{store::compact_history{*due}}, agreed_version(self)));
}

/// Learners become voters when they have caught up, and are there: a majority counts on them.
void promote(host_ptr self) {
  auto& s = self->state;
  if (!s.scope_told || steady(self) - s.upkeep.last_promote < promote_every)
    return;
  s.upkeep.last_promote = steady(self);
  for (const auto& m : s.core->members().members)
    if (m.role == raft::member_role::learner && is_heard(self, m.id))
      return step(self, raft::change_membership{raft::ticket{0}, raft::promote{m.id}});
}

void sweep(host_ptr self) {
  auto& s = self->state;
  if (s.installing || !s.upkeep.sweeping)
    return;
  auto more = s.with.store.state->sweep(sweep_rows);
  s.upkeep.sweeping = more && *more;
}

/// What is sealed with another key than is written today, or should be and is not, is written anew
/// by each leader once: so keys rotate.
void reseal(host_ptr self) {
  auto& s = self->state;
  if (!s.scope_told) {
    s.upkeep.resealing = true;
    s.upkeep.resealed.clear();
    return;
  }
  if (!s.upkeep.resealing || s.installing || s.disk.read_only)
    return;
  for (const auto& write : s.with.store.state->stale_seals(s.upkeep.resealed, reseal_rows))
    propose_command(self, store::encode(write, agreed_version(self)));
  s.upkeep.resealing = !s.upkeep.resealed.empty();
}

} // namespace

void keep_up(host_ptr self) {
  auto& s = self->state;
  if (!s.unapplied.empty())
    apply(self, {});
  if (!s.log.writing && !s.log.orders.empty())
    order_write(self, {}); // the disk was full: try again
  serve_views(self);
  promote(self);
  sweep(self);
  reseal(self);
  if (steady(self) < s.upkeep.next)
    return;
  s.upkeep.next = steady(self) + upkeep_every;
  s.upkeep.sweeping = true;
  flush(self);
  compact(self);
  prepare_log(self);
  mark_log_end(self);
  announce(self);
}

} // namespace troupe::storage
