// What the upkeep of masters and of nodes share: the findings, and an eye on the masters' clocks
// and CAs. Only for the .cpp files of this folder.
#pragma once

#include "actors/main/certificates/judge.hpp"
#include "actors/main/certificates/upkeep.hpp"
#include "config/base/board.hpp"

#include <mutex>

namespace troupe::renewal {

/// Thread-safe.
class journal {
public:
  /// Repairs are added; the others replace what was wrong before.
  void note(const checkup::findings& found);
  /// Each repair is returned once.
  checkup::findings take();

private:
  std::mutex lock_;
  checkup::findings repairs_;
  checkup::findings wrong_;
};

class watch {
public:
  /// `files`: of the CAs, the cluster's first. `period`: between rounds while something is wrong;
  /// `calm`: otherwise.
  watch(std::vector<std::string> files, duration period, duration calm);
  /// Reads the CAs that the process is about to use.
  result<void> begin();
  /// Visits the masters if it is time, and takes a renewed CA. Adds to `told` what it did and all
  /// that is wrong.
  void look(const surroundings& around, instant now, checkup::findings& told);
  /// Only adds what is wrong.
  void tell(checkup::findings& told) const;
  /// Visits them now.
  void round(const std::vector<master_at>& masters, instant now, checkup::findings& told);

  /// The cluster's, as it is on disk.
  const pki::certificate& ca() const { return on_disk_.front(); }
  /// All of them, from any thread.
  std::string pem() const { return pem_.get(); }
  /// The smallest difference between a master's clock and ours; 0 if one agrees, or none is known.
  duration skew() const;

private:
  void read_again();
  void publish();

  std::vector<std::string> files_;
  duration period_;
  duration calm_;
  std::vector<pki::certificate> in_use_;
  std::vector<pki::certificate> on_disk_;
  board<std::string> pem_;
  std::string stamp_;
  std::optional<instant> last_round_;
  std::size_t answers_ = 0;             // in the last round
  std::map<std::string, readings> off_; // the masters whose clocks differ, as first seen
};

} // namespace troupe::renewal
