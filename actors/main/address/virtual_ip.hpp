// The virtual IP on this machine's network: whether it can be there, and holding it.
#pragma once

#include "actors/main/address/election.hpp"
#include "config/base/board.hpp"
#include "config/base/finding.hpp"
#include "config/settings/master.hpp"
#include "netd/host/arp.hpp"
#include "netd/host/assigned.hpp"

namespace troupe::address {

/// How this machine would hold it: beside the address of that subnet, so that it is never the
/// source of a connection. Fails with invalid, and says why. Pure.
result<host::assigned> place_virtual_ip(const settings::master& with,
                                        const std::vector<host::assigned>& all);

/// Refuses a virtualIP that is new to this master (its certificate lacks it) and cannot be placed,
/// or for which anything but a master of this cluster answers. One that it had before stops no
/// start: what is wrong with it then is a finding.
result<void> check_new_virtual_ip(const settings::master& with);

/// The network's half of the ground. For one thread, except `findings`.
class network_ground : public ground {
public:
  network_ground(settings::master with, std::string ca_pem);
  /// Before each round. False: this master cannot hold the address now.
  bool prepare();
  checkup::findings findings() const;

  duration now() override;
  bool has_address() override;
  void hold() override;
  void drop() override;
  void announce() override;
  bool is_answered() override;

private:
  bool attempt(const result<void>& done);

  settings::master with_;
  std::string ca_pem_;
  host::assigned placed_;
  std::unique_ptr<host::arp_port> port_;
  duration retry_at_{};
  std::string master_;   // the hardware address of the master that answered last
  std::string stranger_; // of one that is not known to be a master
  duration stranger_since_{};
  duration ask_at_{};
  board<checkup::findings> trouble_;
  board<checkup::findings> conflict_;
};

} // namespace troupe::address
