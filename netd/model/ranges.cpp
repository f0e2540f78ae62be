#include "netd/model/ranges.hpp"

#include <algorithm>

namespace troupe::netd {

std::vector<std::string> merged(std::vector<ipv4_range> all) {
  std::ranges::sort(all);
  std::vector<ipv4_range> kept;
  for (auto one : all) {
    if (!kept.empty() && kept.back().holds(one))
      continue;
    while (!kept.empty() && one.bits > 0 && kept.back().bits == one.bits
           && (kept.back().base ^ one.base) == 1U << (32 - one.bits)) {
      one = {kept.back().base, one.bits - 1};
      kept.pop_back();
    }
    kept.push_back(one);
  }
  std::vector<std::string> out(kept.size());
  std::ranges::transform(kept, out.begin(), &ipv4_range::text);
  return out;
}

std::string address_in(const std::string& range, std::uint32_t n) {
  auto parsed = ipv4_range::parse(range);
  return parsed ? ipv4_range{parsed->base + n}.text() : "";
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
