// What a master and a node do about their certificates, at the start and then regularly. Drivers:
// they read and write files and ask masters, on the keeper's thread (master/renewal/keeper.hpp).
#pragma once

#include "actors/main/certificates/visit.hpp"
#include "config/base/finding.hpp"
#include "config/settings/master.hpp"
#include "config/settings/node.hpp"

#include <map>
#include <memory>
#include <string>

namespace troupe::renewal {

/// Certificates by the name of their files ("apiserver").
using certificates = std::map<std::string, pki::credential>;

/// What a look came to.
struct step {
  certificates held;     // on disk now
  duration wait{};       // until the next look
  std::string request{}; // PEM, for a master to sign over a link; empty: none
};

/// The rest of the cluster, as the process knows it now.
struct surroundings {
  std::vector<master_at> masters; // other than itself
  bool linked = true;             // with any of them
};

class upkeep {
public:
  upkeep() = default;
  upkeep(const upkeep&) = delete;
  upkeep& operator=(const upkeep&) = delete;
  virtual ~upkeep() = default;

  // From one thread at a time. `now` is by the machine's clock, as TLS goes.
  virtual step look(const surroundings& around, instant now) = 0;
  /// What came of the step's request: a certificate (PEM), or a failure.
  virtual step answered(const result<std::string>& made, const surroundings& around,
                        instant now) = 0;

  // From any thread.
  /// The CAs' certificates as they are on disk, PEM.
  virtual std::string authorities() const = 0;
  /// For the checkup: each repair once, and all that was wrong at the last look.
  virtual checkup::findings findings() = 0;
};
using upkeep_ptr = std::shared_ptr<upkeep>;

/// Has repaired the files when it returns, and fails as repair_master() does. The process reads
/// its CAs after that.
result<upkeep_ptr> start_upkeep(const settings::master& with, instant now);
/// If the CA is not valid by `now`, it has asked the masters of known_masters() for a renewed one.
/// Fails when the node's certificate or the CA cannot be read.
result<upkeep_ptr> start_upkeep(const settings::node& with, instant now);

/// Those of the node's settings and of its data directory, and apiEndpoint.
std::vector<master_at> known_masters(const settings::node& with);
/// Gets a new certificate from one of them, whether the node runs or not. Returns what was done.
result<checkup::findings> renew_node(const settings::node& with, instant now);

} // namespace troupe::renewal
