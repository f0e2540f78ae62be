// What a running master and a running node do about addresses, on threads of their own: watch the
// machine's, look for masters that have moved, and on a master tell Raft its own and hold the
// virtual IP.
#pragma once

#include "actors/client/protocol.hpp"
#include "actors/main/address/follower.hpp"
#include "actors/main/address/found.hpp"
#include "actors/main/master/masters.hpp"
#include "actors/storage/peer.hpp"
#include "config/pki/certificate.hpp"

#include <memory>

namespace troupe::address {

/// All that it refers to must outlive the keeper.
struct process_parts {
  kernel::links& links;
  program::masters_board_ptr masters;
  std::string ca_pem;
  follower* own = nullptr;    // null: the process keeps its address
  std::function<void()> stop; // ends the process in order
};

struct master_parts {
  kernel::process_ptr process;
  client::api_actor api;
  storage::peer_actor replica;
  member_id self{}; // 0: the store is etcd, where each master enters its address when it starts
  std::function<bool()> leads;
  found_ptr found;
};

struct node_parts {
  std::function<pki::credential()> credential;
  std::function<void(const std::vector<settings::peer>&)> found; // called on the keeper's thread
};

/// Its end stops the threads. Destroy it while the actors still work, and another master takes the
/// virtual IP at once.
class keeper {
public:
  virtual ~keeper() = default;
};

/// Both add their check to `checks`; it stays callable after the keeper's end.
std::unique_ptr<keeper> keep_master(const settings::master& with, process_parts in,
                                    master_parts parts, checkup::checks& checks);
std::unique_ptr<keeper> keep_node(const settings::node& with, process_parts in, node_parts parts,
                                  checkup::checks& checks);

} // namespace troupe::address
