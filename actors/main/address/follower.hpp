// A process follows its machine's address (docs/addresses.md). It settles on one before it starts.
// When that changes later, it stops in order and starts again.
//
//   DATA_DIR/addresses   the addresses that it went by (choice.hpp)
#pragma once

#include "actors/main/address/choice.hpp"
#include "config/base/finding.hpp"
#include "config/settings/master.hpp"
#include "config/settings/node.hpp"

#include <atomic>
#include <mutex>

namespace troupe::address {

class follower {
public:
  /// Changes `with` to the address to go by. Waits up to short_absence for one that is missing.
  /// `stored`: DATA_DIR/config.yaml holds the settings, and follows.
  follower(settings::master& with, bool stored);
  follower(settings::node& with, bool stored);

  /// Looks at the machine; about once a second, from one thread. True: start again.
  bool look();
  bool wants_restart() const { return restart_; }
  /// For the check. From any thread.
  checkup::findings findings();

private:
  template <class T> void settle(T& with, bool stored);
  choice decide();
  bool second_has_changed();
  void note(const sighting& now);
  void complain(std::string reason, std::string found, std::string fix, bool unfit = false);

  bool of_node_ = false;
  bool follows_ = false;
  std::string setting_; // its key
  std::string file_;
  std::string address_; // empty: there is nothing to follow
  std::optional<std::string> second_; // a node's of the other family, if it is left to us to find
  std::optional<duration> second_differs_since_;
  history past_;
  bool noted_ = true; // past_ is in the file
  bool here_at_start_ = false;
  std::optional<duration> missing_since_;
  checkup::findings fresh_; // of the look under way
  std::atomic<bool> restart_{false};
  std::mutex lock_;
  checkup::findings now_;      // under the lock
  checkup::findings at_start_; // under the lock
};

/// What a change from the address `before` to `after` means for the other settings. `is_here`:
/// whether the machine has an address. Pure.
using address_test = std::function<bool(const std::string&)>;
void readdress(settings::master& with, const std::string& before, const std::string& after,
               const address_test& is_here);
void readdress(settings::node& with, const std::string& before, const std::string& after,
               const address_test& is_here);

/// Replaces this process by the same program with these arguments. Returns only when it cannot.
failure start_again(std::vector<std::string> arguments);

} // namespace troupe::address
