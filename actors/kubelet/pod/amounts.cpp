// What a pod asks of its node.
#include "actors/kubelet/node/status.hpp"

#include <algorithm>

namespace troupe::kubelet {

namespace {

void raise(amounts& to, const amounts& least) {
  to.cpu_milli = std::max(to.cpu_milli, least.cpu_milli);
  to.memory_bytes = std::max(to.memory_bytes, least.memory_bytes);
  to.ephemeral_bytes = std::max(to.ephemeral_bytes, least.ephemeral_bytes);
  for (const auto& [name, amount] : least.others)
    to.others[name] = std::max(to.others[name], amount);
}

/// A limit stands for a request that is not given.
template <class Part> amounts request_of(const Part& c) {
  auto one = [](std::int64_t request, std::int64_t limit) {
    return request != 0 ? request : limit;
  };
  return {one(c.requests.cpu_milli, c.limits.cpu_milli),
          one(c.requests.memory_bytes, c.limits.memory_bytes),
          one(c.requests.ephemeral_bytes, c.limits.ephemeral_bytes), c.limits.others};
}

} // namespace

amounts requests_of(const pod& p) {
  amounts sidecars;
  amounts most; // while an init container runs, beside the sidecars before it
  for (const auto& c : p.init) {
    auto own = request_of(c);
    if (is_sidecar(c)) {
      sidecars += own;
      raise(most, sidecars);
    } else {
      own += sidecars;
      raise(most, own);
    }
  }
  auto out = sidecars;
  for (const auto& c : p.containers)
    out += request_of(c);
  raise(out, most);
  raise(out, request_of(p));
  out += p.overhead;
  return out;
}

} // namespace troupe::kubelet
