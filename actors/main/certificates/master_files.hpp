// A master's certificates and the administrator's kubeconfig on disk: compared with the settings
// and the clock, and issued again from the CA beside them (docs/certificates.md).
#pragma once

#include "config/base/finding.hpp"
#include "config/pki/cluster.hpp"
#include "config/settings/master.hpp"

#include <map>
#include <optional>
#include <string>

namespace troupe::renewal {

enum class occasion : std::uint8_t {
  routine, // the master runs: a kubeconfig that is not the administrator's is left alone
  start,   // such a kubeconfig is set aside
  asked,   // `certificates renew`: likewise, and everything is issued again, for its usual life
  afresh,  // likewise, without the names that no setting asks for
};

/// A new key, and a certificate that is valid from the CA's beginning: one that was issued under a
/// clock that is ahead is good at the true time too.
result<pki::credential> issue_until(const pki::authority& ca, const pki::subject& about,
                                    instant until);

struct admin_file {
  std::string path;
  std::string cluster;
  std::string server;
  bool insists = false; // on `server`, also when the user has written another one into the file
};
/// DATA_DIR/kubeconfig, or that of the `troupe up` which started this master.
admin_file admin_file_of(const settings::master& with);
/// Writes it if it is missing, ends soon, or its server or CA is out of date. If that would lose an
/// edit, the old file is kept as PATH.1, PATH.2... Returns what it did, or why it could not.
checkup::findings keep_admin_file(const admin_file& file, const pki::authority& ca, occasion why,
                                  instant now);

struct master_state {
  std::map<std::string, pki::credential> own; // all three, by their files' names
  checkup::findings found;
};
/// Nothing is issued while `now` is outside the CA's life. Fails when a CA cannot be read, or a
/// certificate can neither be read nor issued.
result<master_state> repair_master(const settings::master& with, occasion why, instant now);

/// The first files of a master that founds a cluster, or has got `peer` by joining one.
result<void> write_master(const settings::master& with, const pki::shared_secrets& shared,
                          const std::optional<pki::credential>& peer, instant now);

} // namespace troupe::renewal
