#include "actors/controllers/shell/quota_waits.hpp"

#include <algorithm>
#include <set>

namespace troupe::control {

bool quota_waits::note(const std::string& key, const action& write, const failure& why,
                       instant now) {
  const auto* made = std::get_if<create>(&write);
  if (made == nullptr || why.reason != reason::forbidden
      || why.message.find(" quota") == std::string::npos)
    return false;
  auto first = !any();
  end(key);
  waits_in_[key] = made->ns;
  last_refused_[made->ns][key] = now;
  return first;
}

void quota_waits::end(const std::string& key) {
  auto was = waits_in_.extract(key);
  if (!was)
    return;
  auto others = last_refused_.find(was.mapped());
  others->second.erase(key);
  if (others->second.empty())
    last_refused_.erase(others);
}

std::vector<std::pair<std::string, instant>>
quota_waits::woken_by(const client::informed::news& news, instant now) const {
  constexpr duration between_tries = 1s;
  constexpr duration in_flight = 100ms; // a try that is under way may have met the old quota
  std::set<std::string> changed;
  for (const auto& e : news.events)
    changed.insert(e.of->meta.ns);
  if (news.whole) // does not name the quotas that went
    for (const auto& [ns, keys] : last_refused_)
      changed.insert(ns);
  std::vector<std::pair<std::string, instant>> out;
  for (const auto& ns : changed)
    if (auto waiting = last_refused_.find(ns); waiting != last_refused_.end())
      for (const auto& [key, refused] : waiting->second)
        out.emplace_back(key, std::max(now + in_flight, refused + between_tries));
  return out;
}

} // namespace troupe::control
