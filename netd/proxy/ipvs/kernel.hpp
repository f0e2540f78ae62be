// The kernel's IPVS in this network namespace, for one IP family.
#pragma once

#include "config/base/result.hpp"
#include "netd/proxy/ipvs/servers.hpp"

namespace troupe::netd::ipvs {

/// Sees and changes only Troupe's virtual servers.
class kernel {
public:
  virtual ~kernel() = default;

  /// Loads the modules. `invalid`, with the reason and the fix, if it cannot serve that family with
  /// that scheduler.
  virtual result<void> check() = 0;
  /// Sets what holds for all virtual servers. True: something was different.
  virtual result<bool> tune() = 0;
  /// Back to the kernel's defaults, unless there is a virtual server, whoever's.
  virtual result<void> untune() = 0;

  /// By mark, without their real servers. None if IPVS is not loaded.
  virtual result<std::map<std::uint32_t, virtual_server>> list() = 0;
  virtual result<std::vector<real_server>> reals_of(std::uint32_t mark) = 0;
  /// `invalid` for a real server whose address is not of one machine.
  virtual result<void> perform(const step& one) = 0;
};

/// Loads nothing yet.
std::unique_ptr<kernel> open_kernel(ip_family family, std::string scheduler);

} // namespace troupe::netd::ipvs
