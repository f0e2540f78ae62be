#include "actors/api/http/arrivals.hpp"

#include <vector>

namespace troupe::http::detail {

arrivals::ticket arrivals::begin(std::function<void(ticket)> give_up) {
  const std::lock_guard lock{mutex_};
  all_.emplace(++last_, entry{std::move(give_up)});
  return last_;
}

void arrivals::uncount(const entry& e) {
  bytes_ -= e.bytes;
  if (e.client && (by_client_[*e.client] -= e.bytes) == 0)
    by_client_.erase(*e.client);
}

bool arrivals::hold(ticket which, std::optional<std::size_t> client, std::size_t bytes) {
  std::vector<entries::node_type> given_up;
  auto stays = false;
  {
    const std::lock_guard lock{mutex_};
    auto own = all_.find(which);
    if (own == all_.end())
      return false;
    uncount(own->second);
    own->second.client = client;
    own->second.bytes = bytes;
    bytes_ += bytes;
    if (client && (by_client_[*client] += bytes) > limits_.of_one) {
      uncount(own->second);
      all_.erase(own);
    }
    while (bytes_ > limits_.of_all) {
      uncount(all_.begin()->second);
      given_up.push_back(all_.extract(all_.begin()));
    }
    stays = all_.contains(which);
  }
  for (const auto& one : given_up)
    if (one.key() != which)
      one.mapped().give_up(one.key());
  return stays;
}

void arrivals::end(ticket which) {
  const std::lock_guard lock{mutex_};
  if (auto was = all_.extract(which))
    uncount(was.mapped());
}

} // namespace troupe::http::detail
