#include "actors/kubelet/pod/resize.hpp"

#include "actors/kubelet/pod/make.hpp"

#include <algorithm>

namespace troupe::kubelet {

namespace {

template <class Pod, class Visit> void each_size(Pod& p, Visit visit) {
  auto of = [&](auto& part) {
    for (auto* side : {&part.requests, &part.limits}) {
      visit(side->cpu_milli);
      visit(side->memory_bytes);
    }
  };
  of(p);
  std::ranges::for_each(p.init, of);
  std::ranges::for_each(p.containers, of);
}

struct difference {
  bool cpu = false;
  bool memory = false;
  bool restarts(const container& c) const {
    return (cpu && c.restarts_for_cpu) || (memory && c.restarts_for_memory);
  }
};

difference difference_of(const container& a, const container& b) {
  return {a.requests.cpu_milli != b.requests.cpu_milli || a.limits.cpu_milli != b.limits.cpu_milli,
          a.requests.memory_bytes != b.requests.memory_bytes
            || a.limits.memory_bytes != b.limits.memory_bytes};
}

/// No limit is ever taken away, so how a runtime says "none" does not matter.
difference difference_of(const runtime::resources& has, const runtime::resources& wants) {
  return {has.cpu_shares != wants.cpu_shares
            || (wants.cpu_quota != 0 && has.cpu_quota != wants.cpu_quota),
          wants.memory_bytes != 0 && has.memory_bytes != wants.memory_bytes};
}

result<void> check_limit(const std::string& whose, std::int64_t limit, std::uint64_t used) {
  if (limit == 0 || used < static_cast<std::uint64_t>(limit))
    return {};
  return failure{reason::conflict, "cannot decrease the memory limit of " + whose + " to "
                                     + std::to_string(limit) + " bytes: more is in use"};
}

} // namespace

sizes sizes_of(const pod& p) {
  sizes out;
  each_size(p, [&](std::int64_t one) { out.push_back(one); });
  return out;
}

void set_sizes(pod& p, const sizes& to) {
  auto next = to.begin();
  if (sizes_of(p).size() == to.size())
    each_size(p, [&](std::int64_t& one) { one = *next++; });
}

void grant(pod& p, const sizes& wanted, const runtime::pod_state& seen, resizing& known) {
  const auto old = p;
  set_sizes(p, wanted);
  known = {.due = true, .granted = true, .outgrown = std::move(known.outgrown)};
  for (const auto& status : seen.containers)
    if (const auto* c = p.find(status.name);
        c != nullptr && difference_of(*old.find(status.name), *c).restarts(*c))
      known.outgrown.insert(status.id);
}

std::vector<step> plan_resize(const pod& p, const runtime::pod_state& seen, const resizing& known) {
  std::vector<step> out;
  std::vector<step> starts;
  resize_pod in_place;
  for (const auto& status : seen.containers) {
    const auto* c = p.find(status.name);
    if (c == nullptr || status.state != runtime::container_state::running)
      continue;
    auto wants = resources_of(p, *c, 0);
    auto differs = difference_of(status.resources.value_or(wants), wants);
    if (differs.restarts(*c) || known.outgrown.contains(status.id)) {
      out.emplace_back(kill_container{status.id, c->name, p.grace, "it is resized"});
      starts.emplace_back(start_container{c->name, status.attempt + 1});
    } else if (differs.cpu || differs.memory || !status.resources) {
      in_place.containers[status.id] = wants;
    }
  }
  out.emplace_back(std::move(in_place));
  out.insert(out.end(), starts.begin(), starts.end());
  return out;
}

result<void> check_memory(const pod& p, const resize_pod& what,
                          const std::vector<runtime::usage>& used) {
  std::uint64_t together = 0;
  for (const auto& one : used) {
    if (one.pod_uid == p.meta.uid)
      together += one.memory_working_set;
    if (auto found = what.containers.find(one.container_id); found != what.containers.end())
      CHECK_RETURN(check_limit("container " + one.container_name, found->second.memory_bytes,
                               one.memory_working_set));
  }
  return check_limit("the pod", p.limits.memory_bytes, together);
}

} // namespace troupe::kubelet
