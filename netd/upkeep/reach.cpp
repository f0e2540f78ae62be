#include "netd/upkeep/reach.hpp"

#include <algorithm>

namespace troupe::netd {

reach reaches::of(const std::string& node) const {
  const auto found = nodes_.find(node);
  return found == nodes_.end() ? reach::untried : found->second.is;
}

std::vector<std::string> reaches::next(std::vector<std::string> nodes) {
  std::map<std::string, entry> kept;
  for (const auto& node : nodes)
    kept[node] = nodes_[node];
  nodes_ = std::move(kept);
  std::ranges::stable_sort(nodes, {}, [&](const std::string& node) {
    const auto& it = nodes_.at(node);
    return std::pair{it.is != reach::doubted, it.turn};
  });
  nodes.resize(std::min(nodes.size(), most_probed));
  return nodes;
}

void reaches::note(const std::string& node, bool node_answers, bool gateway_answers) {
  constexpr int enough = 3;
  auto& it = nodes_[node];
  it.turn = ++turns_;
  it.misses = node_answers && !gateway_answers ? std::min(it.misses + 1, enough) : 0;
  it.is = gateway_answers      ? reach::answers
          : !node_answers      ? reach::unknown
          : it.misses < enough ? reach::doubted
                               : reach::silent;
}

} // namespace troupe::netd
