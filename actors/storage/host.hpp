// The state of the replica actor: what its parts share, and each part's own. Inside
// actors/storage only.
#pragma once

#include "actors/storage/disk.hpp"
#include "actors/storage/letters.hpp"
#include "actors/storage/membership.hpp"
#include "actors/storage/proposals.hpp"
#include "actors/storage/reads.hpp"
#include "actors/storage/returning.hpp"
#include "actors/storage/snapshots.hpp"
#include "actors/storage/upkeep.hpp"
#include "actors/storage/writer.hpp"

#include <deque>
#include <map>
#include <memory>
#include <set>
#include <vector>

namespace troupe::storage {

struct known_peer {
  std::string address;
  peer_actor handle;
};

struct replica_host {
  replica_host() = default;
  replica_host(const replica_host&) = delete;
  replica_host& operator=(const replica_host&) = delete;
  ~replica_host(); // answers the writes whose outcome it takes along

  replica_dependencies with;
  std::unique_ptr<raft::core> core;
  raft::leadership leadership;
  bool scope_told = false; // the scope acts in leadership.term
  std::uint64_t next_ticket = 1;
  std::map<member_id, known_peer> peers;
  raft::configuration members; // as last noted

  // events for the core; stepping is never nested
  std::deque<raft::event> events;
  bool stepping = false;
  bool flush_scheduled = false; // of proposals and reads

  // applying
  log_index applied{};
  std::vector<raft::entry> unapplied; // the engine refused them
  std::optional<log_index> slice_applied; // the core hears of it with the next flush
  bool installing = false;            // a snapshot
  store::view_ptr current;
  std::set<std::string, std::less<>> followed; // prefixes of which the hub wants to hear at once
  published untold;                            // goes to it with them, or with the next tick

  storage::letters letters;
  storage::proposals proposals;
  storage::reads reads;
  log_writing log;
  storage::membership membership;
  storage::returning returning;
  storage::disk disk;
  storage::snapshots snapshots;
  storage::upkeep upkeep;
};

/// Gives an event to the core and performs what it orders. (perform.cpp)
void step(host_ptr self, raft::event e);
peer_actor peer_of(host_ptr self, member_id who);
void note_members(host_ptr self); // they are others than before
void schedule_flush(host_ptr self);

/// (apply.cpp)
inline constexpr std::uint64_t apply_slice = 256U << 10U; // bytes; then other messages have a turn
void apply(host_ptr self, std::vector<raft::entry> entries);
void tell_scope(host_ptr self);
void tell_hub(host_ptr self); // what it was not told yet
void reset_hub(host_ptr self);

/// (versions.cpp)
std::uint32_t agreed_version(host_ptr self); // that commands may be proposed in
void announce(host_ptr self);                // what is decoded here

} // namespace troupe::storage
