// Which volume a claim gets: the one answer that binder and scheduler share.
#pragma once

#include "config/api/views/storage.hpp"

#include <set>

namespace troupe::views {

/// Why the volume is not what the claim asks for, in Kubernetes' words; empty: it is. The claim's
/// selector and whose the volume is do not count.
std::string_view mismatch(const volume& v, const claim& c);

/// The merge patch that gives a volume to a claim.
std::string holder_patch(const volume& v, const api::metadata& claim);

/// All volumes, found by name, by their claim, and the free ones by class and size.
class volume_shelf {
public:
  using volume_ptr = std::shared_ptr<const volume>;

  void put(volume_ptr v);
  void drop(const std::string& name);

  // What they answer is valid until the next change; null: there is none.
  const volume* find(const std::string& name) const;
  /// One that names the claim and is large enough.
  const volume* kept_for(const claim& c) const;
  /// The free one with the fewest access modes, then the smallest, that suits and is `usable`.
  const volume* best_free(const claim& c, const std::function<bool(const volume&)>& usable) const;
  /// The names of all that name this claim.
  std::vector<std::string> naming(const api::metadata& claim) const;

  static bool is_free(const volume& v);

private:
  using by_size = std::set<std::pair<std::int64_t, std::string>>;

  std::map<std::string, volume_ptr> all_;
  std::set<std::pair<std::string, std::string>> held_;          // "namespace/claim", volume
  std::map<std::pair<std::string, std::size_t>, by_size> free_; // by class and number of modes
};

} // namespace troupe::views
