#include "actors/api/worker/pace.hpp"

#include <algorithm>

namespace troupe::api_worker {
namespace {

constexpr duration expensive_from = 50ms;
constexpr duration longest_pause = 250ms; // enough for another user's write, with its sync
constexpr std::size_t most_paused = 128;  // of one user; well below the requests in flight of all

std::string_view payer_of(std::string_view user) {
  return user.starts_with("system:serviceaccount:") ? user.substr(0, user.rfind(':')) : user;
}

} // namespace

void pace::spent(std::string_view user, duration took, instant now) {
  if (took < expensive_from)
    return;
  std::erase_if(pauses_, [now](const auto& entry) { return entry.second.until <= now; });
  pauses_[std::string{payer_of(user)}] = {.until = now + std::min(took / 2, longest_pause)};
}

duration pace::pause_of(std::string_view user, instant now) const {
  auto found = pauses_.find(payer_of(user));
  if (found == pauses_.end() || found->second.until <= now)
    return {};
  auto left = found->second.until - now;
  return left > longest_pause ? duration{} : duration{left}; // longer: the clock was set back
}

bool pace::hold(std::string_view user) {
  auto found = pauses_.find(payer_of(user));
  return found == pauses_.end() || ++found->second.held <= most_paused;
}

} // namespace troupe::api_worker
