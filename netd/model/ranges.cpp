#include "netd/model/ranges.hpp"

#include <algorithm>

namespace troupe::netd {

std::vector<std::string> merged(std::vector<ip_range> all) {
  std::ranges::sort(all);
  std::vector<ip_range> kept;
  for (auto one : all) {
    if (!kept.empty() && kept.back().holds(one))
      continue;
    while (!kept.empty() && one.bits > 0 && kept.back().bits == one.bits) {
      auto both = kept.back(); // it holds nothing if that is an upper half
      --both.bits;
      if (!both.holds(one))
        break;
      one = both;
      kept.pop_back();
    }
    kept.push_back(one);
  }
  std::vector<std::string> out(kept.size());
  std::ranges::transform(kept, out.begin(), &ip_range::text);
  return out;
}

std::string address_in(const std::string& range, std::uint32_t n) {
  auto parsed = ip_range::parse(range);
  return parsed ? parsed->address(n) : "";
}

std::string joined(const std::vector<std::string>& all, const std::string& between) {
  std::string out;
  for (const auto& one : all)
    out.append(&one == all.data() ? "" : between).append(one);
  return out;
}

std::string first_of(std::vector<std::string> all) {
  if (all.size() > most_named) {
    all.resize(most_named);
    all.emplace_back("more");
  }
  return joined(all);
}

} // namespace troupe::netd
