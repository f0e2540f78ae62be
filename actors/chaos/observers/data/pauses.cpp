#include "actors/chaos/observers/data/pauses.hpp"

#include <algorithm>

namespace troupe::chaos::data {

pauses::pause pauses::acknowledged(instant now) {
  constexpr std::size_t remembered = 50'000;
  const auto ended = open(now);
  if (ended.lasts > longest_.lasts)
    longest_ = ended;
  acknowledged_.push_back(now);
  for (; !faults_.empty() && faults_.front() + onset < now; faults_.pop_front())
    if (const auto cost = cost_of(faults_.front()))
      costs_.push_back(*cost);
  if (acknowledged_.size() > remembered)
    acknowledged_.pop_front();
  return ended;
}

void pauses::struck(instant at) { faults_.push_back(at); }

std::optional<duration> pauses::cost_of(instant fault) const {
  std::optional<duration> out;
  for (auto end = std::upper_bound(acknowledged_.begin() + 1, acknowledged_.end(), fault);
       end != acknowledged_.end() && *(end - 1) <= fault + onset; ++end)
    out = std::max(out.value_or(0s), *end - *(end - 1));
  return out;
}

std::vector<duration> pauses::costs() const {
  auto out = costs_;
  for (const auto fault : faults_)
    if (const auto cost = cost_of(fault); cost && fault + onset < acknowledged_.back())
      out.push_back(*cost);
  std::ranges::sort(out);
  return out;
}

} // namespace troupe::chaos::data
