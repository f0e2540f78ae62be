// The memory of changes that were read from the history for watches (docs/adr/0037). A record
// counts for as long as anybody holds it: the hub, a feed, a watch that is not read, a connection.
#pragma once

#include "store/base/types.hpp"

#include <atomic>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace troupe::store {

/// For one thread; what it hands out may be dropped on any, also after its end.
class history_budget {
public:
  /// In bytes.
  struct limits {
    std::size_t of_one = std::size_t{64} << 20; // account
    std::size_t of_all = std::size_t{192} << 20;
    std::size_t assured = std::size_t{1} << 20; // to each account, whatever the others hold
  };
  history_budget() = default;
  explicit history_budget(limits with) : limits_(with) {}

  /// Who pays for a watch of these keys: the namespace of "/registry/GROUP/PLURAL/NAMESPACE/...",
  /// the kind of all others below /registry/, else the prefix itself.
  static std::string account_of(std::string_view prefix);

  /// Puts changes that count in the place of these. False: there is no room for them.
  bool charge(const std::string& account, std::vector<change_ptr>& changes);
  /// Forgets the accounts that hold nothing.
  void tidy();

private:
  using counter = std::shared_ptr<std::atomic<std::size_t>>;
  limits limits_;
  counter all_ = std::make_shared<std::atomic<std::size_t>>(0);
  std::map<std::string, counter> accounts_;
};

} // namespace troupe::store
