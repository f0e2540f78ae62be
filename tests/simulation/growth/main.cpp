// The test of growth: an event costs what it changes, and an idle pod costs nothing
// (tests/simulation/README.md).
#include "tests/simulation/growth/node_parts.hpp"
#include "tests/simulation/growth/verdict.hpp"

#include <algorithm>
#include <charconv>
#include <iostream>
#include <set>

namespace troupe::sim::growth {
namespace {

constexpr std::string_view usage_text = R"(usage: simulation_growth [OPTION...]
  --axis NAME  only pods, nodes or services
  --size N     the small clusters have 3N pods, N/30 nodes, N/5 Services; at least 90, default 100
  --all        prints all rows, not only those that offend
  --plant      plants a scan of all Services; exit code 0 when the test fails because of it
)";
constexpr std::size_t usual_size = 100; // fills one EndpointSlice, whose cost is then at its limit
constexpr std::size_t least_size = 90;
constexpr std::size_t added_pods = 12; // by the story, with a rollout's surge: then slices are full

struct wishes {
  std::vector<std::string> axes{"pods", "nodes", "services"};
  std::size_t size = usual_size;
  bool all = false;
  bool plant = false;
};

std::optional<wishes> wishes_of(const std::vector<std::string>& words) {
  wishes out;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const auto& word = words[i];
    if (auto* flag = word == "--all" ? &out.all : word == "--plant" ? &out.plant : nullptr) {
      *flag = true;
      continue;
    }
    if (++i == words.size())
      return {};
    const auto& value = words[i];
    const auto* end = value.data() + value.size();
    if (word == "--axis" && std::ranges::count(out.axes, value) == 1)
      out.axes = {value};
    else if (word != "--size" || std::from_chars(value.data(), end, out.size).ptr != end)
      return {};
  }
  if (out.plant)
    out.axes = {"services"};
  if (out.size < least_size)
    return {};
  return out;
}

result<sample> sample_of(const wishes& w, const std::string& axis, std::size_t times) {
  shape of{.plant = w.plant};
  if (axis == "pods") {
    // Replacing a pod touches up to three slices, so the small cluster needs as many.
    of.pods = 3 * w.size * times - added_pods;
    of.nodes = 5;
    of.legacy_endpoints = false;
  } else if (axis == "nodes") {
    of.nodes = w.size / 30 * times;
    of.served = false;
  } else {
    of.services = w.size / 5 * times;
  }
  OR_RETURN(auto phases, run_story(of));
  return sample{of.nodes, std::move(phases)};
}

result<std::vector<row>> rows_of(const wishes& w) {
  std::vector<row> out;
  for (const auto& axis : w.axes) {
    OR_RETURN(auto small, sample_of(w, axis, 1));
    OR_RETURN(auto large, sample_of(w, axis, 10));
    for (auto& r : compare(axis, small, large))
      if (w.all || r.offends)
        out.push_back(std::move(r));
  }
  return out;
}

/// Prints the offenders. False: the test fails.
bool judge(const std::vector<row>& rows) {
  std::set<std::string> offenders;
  for (const auto& r : rows)
    if (r.offends)
      offenders.insert(r.actor + ' ' + r.axis);
  for (const auto& entry : offenders)
    std::cout << "grows with the cluster: " << entry
              << "; find the scan or copy behind its rows above\n";
  return offenders.empty();
}

result<bool> test(const wishes& w) {
  OR_RETURN(auto rows, rows_of(w));
  print(std::cout, rows);
  const bool passed = judge(rows);
  std::cout << (passed ? "passed\n" : "failed\n");
  if (!w.plant)
    return passed;
  auto shows = [&](std::string_view count) {
    return std::ranges::any_of(rows, [&](const row& r) {
      return r.offends && r.actor == planted_actor && r.count == count;
    });
  };
  const bool found = !passed && shows("visited") && shows("allocated");
  std::cout << "the planted scan was " << (found ? "found\n" : "not found\n");
  return found;
}

} // namespace
} // namespace troupe::sim::growth

int main(int argc, char** argv) {
  namespace growth = troupe::sim::growth;
  auto wishes = growth::wishes_of({argv + 1, argv + argc});
  if (!wishes) {
    std::cerr << growth::usage_text;
    return 2;
  }
  auto passed = growth::test(*wishes);
  if (!passed)
    std::cerr << "simulation_growth: " << passed.error().message << '\n';
  return passed && *passed ? 0 : 1;
}
