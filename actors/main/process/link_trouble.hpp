// Why this process cannot link to a master: each cause once in the log, and as a check.
#pragma once

#include "actors/kernel/links/transport.hpp"
#include "config/base/finding.hpp"

#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <set>

namespace troupe::program {

/// Thread-safe. A master that is back within three seconds is not mentioned.
class link_trouble {
public:
  using moment = std::chrono::steady_clock::time_point;

  /// These return the line for the log; empty: there is nothing new.
  std::string failed(const std::string& master, const kernel::endpoint& at, const failure& why,
                     moment now);
  std::string linked(const std::string& master);
  void unlinked(const std::string& master);

  /// The masters that are still being called in vain. While another one is linked, one that is
  /// merely off is left out: that is no fault of this machine.
  checkup::findings findings(moment now) const;

private:
  struct spell {
    moment first;
    moment last;
    bool refused = false;
    checkup::finding is{};
    std::set<std::string> told{};
  };
  mutable std::mutex lock_;
  std::map<std::string, spell> spells_;
  std::multiset<std::string> linked_;
};

/// `real`, telling `to` how its calls to masters end.
std::unique_ptr<kernel::link_transport> watched(std::unique_ptr<kernel::link_transport> real,
                                                std::shared_ptr<link_trouble> to);

} // namespace troupe::program
