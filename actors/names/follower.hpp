// Keeps a node's DNS server running, and it and new pods in step with the machine's resolv.conf.
#pragma once

#include "config/base/board.hpp"
#include "config/base/finding.hpp"
#include "config/settings/node.hpp"
#include "netd/dns/apart.hpp"
#include "runtime/base/types.hpp"

#include <atomic>

namespace troupe::names {

/// Every call may come from any thread.
class follower {
public:
  /// Reads the file. Null `server`: there is none; `why_not` says why, unless that is as wanted.
  follower(const settings::node& with, std::shared_ptr<dns::server_apart> server,
           std::string why_not);

  /// Blocks briefly.
  void refresh();
  /// The server was started again since the last call, and knows no names.
  bool take_forgetting() { return forgot_.exchange(false); }
  /// The check; it refreshes too.
  checkup::findings look();

  const std::shared_ptr<board<runtime::dns_config>> machine =
    std::make_shared<board<runtime::dns_config>>();

private:
  const std::string file_;
  const std::string own_address_; // clusterDNS
  const bool forwards_;           // the settings name no upstream servers
  const std::shared_ptr<dns::server_apart> server_;
  const std::string why_not_;
  std::atomic<bool> forgot_ = false;
  std::mutex lock_;
  bool had_servers_ = false;
  bool revived_ = false; // since the last look
  std::string failure_;
};

} // namespace troupe::names
