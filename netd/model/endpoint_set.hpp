// A set of endpoints whose copies are free, and can be compared at the cost of what differs. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <initializer_list>
#include <memory>
#include <string>
#include <vector>

namespace troupe::netd {

struct endpoint {
  std::string ip;
  std::uint16_t port = 0;
  auto operator<=>(const endpoint&) const = default;
};

/// A trie of hashes. Copies share their nodes, and a change copies the few on its way. Different
/// copies may be used by different threads.
class endpoint_set {
public:
  endpoint_set() = default;
  endpoint_set(std::initializer_list<endpoint> all);
  endpoint_set(const std::vector<endpoint>& all);

  [[nodiscard]] std::size_t size() const;
  [[nodiscard]] bool empty() const { return !root_; }
  [[nodiscard]] bool contains(const endpoint& e) const;
  [[nodiscard]] std::vector<endpoint> sorted() const;
  void insert(const endpoint& e);
  void erase(const endpoint& e);

  struct difference {
    std::vector<endpoint> gone; // sorted, like the next
    std::vector<endpoint> added;
  };
  /// Takes time by the changes since one was copied from the other; else by their sizes.
  [[nodiscard]] difference since(const endpoint_set& before) const;
  bool operator==(const endpoint_set& other) const;

private:
  struct node;
  std::shared_ptr<node> root_; // null: empty
};

} // namespace troupe::netd
