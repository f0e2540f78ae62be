#include "netd/upkeep/reach.hpp"

#include <algorithm>

namespace troupe::netd {

reach reaches::of(const std::string& node) const {
  const auto found = nodes_.find(node);
  return found == nodes_.end() ? reach::untried : found->second.is;
}

std::vector<std::string> reaches::nodes() const {
  std::vector<std::string> out;
  out.reserve(nodes_.size());
  for (const auto& [node, it] : nodes_)
    out.push_back(node);
  return out;
}

void reaches::want(const std::string& node, bool wanted) {
  if (wanted)
    queue_.insert(place_of(node, nodes_[node]));
  else if (const auto gone = nodes_.extract(node))
    queue_.erase(place_of(node, gone.mapped()));
}

std::vector<std::string> reaches::next() const {
  std::vector<std::string> out;
  for (auto at = queue_.begin(); at != queue_.end() && out.size() < most_probed; ++at)
    out.push_back(std::get<std::string>(*at));
  return out;
}

void reaches::note(const std::string& node, bool node_answers, bool gateway_answers) {
  constexpr int enough = 3;
  auto& it = nodes_[node];
  queue_.erase(place_of(node, it));
  it.turn = ++turns_;
  it.misses = node_answers && !gateway_answers ? std::min(it.misses + 1, enough) : 0;
  it.is = gateway_answers      ? reach::answers
          : !node_answers      ? reach::unknown
          : it.misses < enough ? reach::doubted
                               : reach::silent;
  queue_.insert(place_of(node, it));
}

void reaches::doubt(const std::string& node) {
  auto& it = nodes_[node];
  queue_.erase(place_of(node, it));
  it.is = reach::doubted;
  it.misses = 0;
  queue_.insert(place_of(node, it));
}

} // namespace troupe::netd
