#include "actors/kubelet/relief/plan.hpp"

#include <algorithm>

namespace troupe::kubelet::relief {
namespace {

std::string as_quantity(std::int64_t bytes) {
  constexpr std::array units{"", "Ki", "Mi", "Gi", "Ti"};
  std::size_t unit = 0;
  for (; bytes != 0 && bytes % 1024 == 0 && unit + 1 < units.size(); ++unit)
    bytes /= 1024;
  return std::to_string(bytes) + units.at(unit);
}

/// The sum over all that run together; 0: none has a limit.
std::int64_t pod_limit(const pod& p) {
  std::int64_t sum = 0;
  std::int64_t of_init = 0;
  for (const auto& c : p.containers)
    sum += c.limits.ephemeral_bytes;
  for (const auto& c : p.init)
    if (is_sidecar(c))
      sum += c.limits.ephemeral_bytes;
    else
      of_init = std::max(of_init, c.limits.ephemeral_bytes);
  return std::max(sum, of_init);
}

} // namespace

std::vector<runtime::image> image_book::spare(const std::vector<runtime::image>& all,
                                              const std::set<std::string>& used, instant now) {
  auto came = std::exchange(looked_, true) ? now : now - least_image_age;
  auto before = std::exchange(last_use_, {});
  auto is_used = [&](const std::string& name) { return used.contains(name); };
  std::vector<runtime::image> out;
  for (const auto& one : all) {
    auto& last = last_use_[one.id] = before.try_emplace(one.id, came).first->second;
    if (is_used(one.id) || std::ranges::any_of(one.digests, is_used)
        || std::ranges::any_of(one.tags, is_used))
      last = now;
    if (now - last >= least_image_age && !one.digests.empty())
      out.push_back(one);
  }
  std::ranges::stable_sort(out, {}, [&](const runtime::image& one) { return last_use_[one.id]; });
  return out;
}

double used_percent(const runtime::machine_facts& machine) {
  auto is = machine.image_bytes.all > 0
              ? machine.image_bytes
              : runtime::stock{machine.disk_bytes, machine.disk_available};
  if (is.all == 0)
    return 0;
  return 100 - 100 * static_cast<double>(is.available) / static_cast<double>(is.all);
}

std::int64_t footprint::bytes() const {
  std::int64_t sum = 0;
  for (const auto* parts : {&containers, &volumes})
    for (const auto& [name, size] : *parts)
      sum += size;
  return sum;
}

std::optional<eviction> choose_victim(const shortage& lack, const std::vector<footprint>& all) {
  bool of_disk = lack.of == scarce::disk || lack.of == scarce::image_disk;
  auto used = [&](const footprint& f) -> std::int64_t {
    switch (lack.of) {
    case scarce::disk: return f.bytes() - f.beside_images + f.beyond_claims;
    case scarce::inodes: return f.inodes;
    case scarce::pids: return f.threads;
    default: return f.beside_images; // also for its inodes, which are not counted
    }
  };
  auto rank = [&](const footprint& f) {
    auto beyond = used(f) - (of_disk ? requests_of(*f.who).ephemeral_bytes : 0);
    return std::tuple{beyond > 0, -f.who->priority, beyond};
  };
  const footprint* first = nullptr;
  for (const auto& one : all)
    if (may_be_evicted(*one.who) && (!first || rank(one) > rank(*first)))
      first = &one;
  if (!first)
    return std::nullopt;
  const auto* counted = lack.of == scarce::pids ? "pids" : "inodes";
  auto said = [&](auto n) {
    return of_disk ? as_quantity(static_cast<std::int64_t>(n)) : std::to_string(n);
  };
  auto text =
    std::string{"The node was low on resource: "} + (of_disk ? "ephemeral-storage" : counted)
    + ". Threshold quantity: " + said(lack.least) + ", available: " + said(lack.available) + ".";
  if (lack.of != scarce::image_inodes)
    text += " The pod was using " + said(used(*first)) + ".";
  return eviction{first->who->meta.uid, text, lack.grace};
}

std::string blame_of(const disks::claim_use& filler, scarce of) {
  auto files = of == scarce::inodes ? " It has " + std::to_string(filler.inodes) + " files." : "";
  return disks::use_text(filler) + files
         + " Evictions do not free that: delete data in it, or the claim.";
}

bool has_disk_limit(const pod& p) {
  return pod_limit(p) > 0 || std::ranges::any_of(p.volumes, [](const volume& v) {
           return is_on_disk(v) && v.size_limit > 0;
         });
}

std::optional<eviction> over_limit(const footprint& of) {
  const auto& p = *of.who;
  std::optional<eviction> out;
  auto check = [&](const std::string& what, std::int64_t used, std::int64_t limit) {
    if (!out && limit > 0 && used > limit && may_be_evicted(p))
      out = eviction{.uid = p.meta.uid,
                     .message = what + " uses " + as_quantity(used)
                                + " of ephemeral storage, which exceeds the limit of "
                                + as_quantity(limit) + ".",
                     .disrupts = false};
  };
  for (const auto& v : p.volumes)
    if (of.volumes.contains(v.name))
      check("The emptyDir volume " + v.name, of.volumes.at(v.name), v.size_limit);
  for (const auto& [name, used] : of.containers)
    if (const auto* c = p.find(name))
      check("Container " + name, used, c->limits.ephemeral_bytes);
  check("The pod", of.bytes(), pod_limit(p));
  return out;
}

} // namespace troupe::kubelet::relief
