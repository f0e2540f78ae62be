// Transactions on their way into the log, and who waits for what became of them.
#pragma once

#include "actors/storage/gathering.hpp"
#include "actors/storage/interface.hpp"

#include <deque>
#include <map>
#include <string>
#include <vector>

namespace troupe::storage {

/// A transaction that waits to be proposed, then to be applied here.
struct waiting_write {
  std::string command;
  kernel::promise<transacted> to;
  bool grows = true; // the store
};
/// Another master's transactions, to be proposed with the next batch.
struct waiting_proposal {
  std::vector<std::string> commands;
  kernel::promise<proposed> to;
  member_id from{};
};
/// What was proposed as one: this master's transactions first, then those of others, in order.
struct proposed_batch {
  std::vector<kernel::promise<transacted>> own;
  struct part {
    std::size_t commands = 0;
    kernel::promise<proposed> to;
    member_id from{};
  };
  std::vector<part> others;
};
/// One that stands in the log at a known place.
struct placed_write {
  term_id term{};
  kernel::promise<transacted> to;
};
/// Recently applied transactions, for proposals whose place is learnt late.
struct recent_outcome {
  term_id term{};
  store::outcome what;
};

struct proposals {
  std::vector<waiting_write> writes;      // to be proposed with the next batch
  std::vector<waiting_proposal> of_peers; // likewise
  gathering batch;                        // when that is
  cause_id batch_cause{};                 // of its first write
  instant alarm{};                        // the timer that was set for it last
  log_index last_placed{};                // the end of the last batch, while it leads
  std::map<std::uint64_t, proposed_batch> tickets;
  std::map<std::uint64_t, std::vector<kernel::promise<transacted>>> forwarded; // to the leader
  std::multimap<log_index, placed_write> placed;
  std::deque<recent_outcome> recent; // without a gap, up to the last entry applied
  std::size_t under_way = 0; // transactions not answered yet
};

/// `renewal`: of a node's lease. It must get through, but not soon.
void gather_write(host_ptr self, waiting_write w, bool renewal);
void gather_proposal(host_ptr self, waiting_proposal p);
void propose_soon(host_ptr self);    // arranges a flush for when the batch is due
void propose_waiting(host_ptr self); // if it is due
void propose_command(host_ptr self, std::string command); // an order of this replica's own
void answer_proposal(host_ptr self, const raft::answer& a);
void settle_write(host_ptr self, log_index at, term_id term, const store::outcome* outcome);
void fail_writes_up_to(host_ptr self, log_index at, const failure& why);

} // namespace troupe::storage
