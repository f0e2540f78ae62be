// What a round asks of the API, as a value. A plan reads from it as if the answers were there; what
// is not there yet is noted, fetched by the actor, and the plan is made again.
#pragma once

#include "actors/controllers/action.hpp"
#include "actors/controllers/autoscaler/view.hpp"

namespace troupe::autoscaler {

struct scale {
  control::target at;
  std::int64_t replicas = 0; // of its spec
  std::int64_t running = 0;  // of its status
  std::string selector;
};

class sources {
public:
  /// Bodies, by path and query; the write has "PATCH " before them.
  std::map<std::string, result<shared_bytes>> answers;
  /// Under the same keys. While there are any, what was read and planned is void.
  std::map<std::string, api::request> wanted;

  /// Of any kind that discovery knows; in its group's preferred version if the named one is none.
  result<scale> scale_of(const std::string& ns, const reference& target);
  result<std::vector<pod>> pods_of(const scale& of);
  /// From the resource, custom or external metrics API, as its type says. Never empty.
  result<samples> values_of(const metric& m, const scale& of);
  /// Fails when somebody else has changed the number meanwhile. Is not asked for while reads are.
  result<void> resize(const scale& of, std::int64_t replicas);

private:
  result<shared_bytes> ask(const std::string& key, api::request what);
  result<shared_bytes> document(const std::string& path);
  result<shared_bytes> list(const control::resource& kind, const scale& of);
  result<control::resource> find_kind(control::resource in, const std::string& kind);
  result<control::resource> resource_of(const reference& r);
  result<shared_bytes> custom(const metric& m, const scale& of);
};

} // namespace troupe::autoscaler
