#include "runtime/csi/registry.hpp"

namespace troupe::csi {

std::vector<plugin> registry::look() {
  std::lock_guard alone(looking_);
  auto before = std::exchange(greeted_, {});
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(directory_, error)) {
    if (!entry.is_socket(error) || entry.path().filename().string().starts_with('.'))
      continue;
    socket_id id{entry.last_write_time(error), entry.path().string()};
    if (auto known = before.extract(id))
      greeted_.insert(std::move(known));
    else if (auto fresh = greet(id.second))
      greeted_.emplace(id, std::move(*fresh));
    else if (fresh.error().reason == reason::method_not_allowed)
      greeted_.emplace(id, std::nullopt);
  }
  std::lock_guard lock(mutex_);
  known_.clear();
  for (const auto& [id, one] : greeted_) // of two with one name the newer counts
    if (one)
      known_[one->name] = *one;
  std::vector<plugin> out;
  out.reserve(known_.size());
  for (const auto& [name, one] : known_)
    out.push_back(one);
  return out;
}

result<plugin> registry::find(const std::string& name) const {
  std::lock_guard lock(mutex_);
  if (auto at = known_.find(name); at != known_.end())
    return at->second;
  return failure{reason::unavailable,
                 "driver name " + name + " not found in the list of registered CSI drivers"};
}

} // namespace troupe::csi
