// What probes have shown of other nodes' pods.
// A probe goes from this node's pod gateway to the other's, as packets between pods do. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

namespace troupe::netd {

enum class reach : std::uint8_t {
  untried,
  unknown, // the node itself does not answer, or no probe can be sent
  answers,
  doubted, // the node answers and its gateway does not
  silent,  // three times in a row
};

/// Nodes are known by their addresses.
class reaches {
public:
  static constexpr std::size_t most_probed = 16;

  reach of(const std::string& node) const;
  std::vector<std::string> nodes() const;
  /// Whether the node is to be probed; if not, it is forgotten.
  void want(const std::string& node, bool wanted);
  /// Which to probe now: doubted ones, then those that have waited longest.
  std::vector<std::string> next() const;
  void note(const std::string& node, bool node_answers, bool gateway_answers);
  /// Its packets take another way now, which gets three probes of its own.
  void doubt(const std::string& node);

private:
  struct entry {
    reach is = reach::untried;
    int misses = 0;
    std::uint64_t turn = 0;
  };
  using place = std::tuple<bool, std::uint64_t, std::string>;
  static place place_of(const std::string& node, const entry& e) {
    return {e.is != reach::doubted, e.turn, node};
  }

  std::map<std::string, entry> nodes_;
  std::set<place> queue_; // of all of them
  std::uint64_t turns_ = 0;
};

} // namespace troupe::netd
