// AlwaysPullImages: an image on a node is nobody's who may not pull it. Off by default.
#include "actors/api/admission/parts.hpp"

#include <array>
#include <set>

namespace troupe::admission {
namespace {

/// A place in a pod's spec that names an image: a container, or the source of an image volume.
struct image_use {
  const char* list;
  std::size_t index;
  const char* image_key;
  const char* policy_key;

  bool is_volume() const { return list == std::string_view{"volumes"}; }
  template <class Pod> auto& in(Pod& pod) const {
    auto& entry = pod["spec"][list][index];
    return is_volume() ? entry["image"] : entry;
  }
};

std::vector<image_use> image_uses(const json& pod) {
  std::vector<image_use> out;
  const auto& spec = member(pod, "spec");
  for (const char* list : {"initContainers", "containers", "ephemeralContainers"})
    for (std::size_t i = 0; i < member(spec, list).size(); ++i)
      out.push_back({list, i, "image", "imagePullPolicy"});
  const auto& volumes = member(spec, "volumes");
  for (std::size_t i = 0; i < volumes.size(); ++i)
    if (member(volumes[i], "image").is_object())
      out.push_back({"volumes", i, "reference", "pullPolicy"});
  return out;
}

/// Where the request would use an image without pulling it. What the stored pod has already is
/// left alone: a pull policy cannot change, so the pod could not be updated at all.
std::vector<image_use> unpulled_uses(const admission& a) {
  if (!a.object || a.of.kind != "Pod" || !a.of.group.empty()
      || !(a.request.subresource.empty() || a.request.subresource == "ephemeralcontainers"))
    return {};
  auto identity = [](const json& pod, const image_use& use) {
    return std::array<std::string, 4>{use.list, text_of(pod["spec"][use.list][use.index], "name"),
                                      text_of(use.in(pod), use.image_key),
                                      text_of(use.in(pod), use.policy_key)};
  };
  std::set<std::array<std::string, 4>> stored;
  if (a.old)
    for (const auto& use : image_uses(*a.old))
      stored.insert(identity(*a.old, use));
  const json& pod = *a.object;
  auto out = image_uses(pod);
  std::erase_if(out, [&](const image_use& use) {
    return text_of(use.in(pod), use.policy_key) == "Always" || stored.contains(identity(pod, use));
  });
  return out;
}

result<void> pull_always(admission& a) {
  for (const auto& use : unpulled_uses(a))
    use.in(*a.object)[use.policy_key] = "Always";
  return {};
}

result<void> check_pull_always(admission& a) {
  auto all = unpulled_uses(a);
  if (all.empty())
    return {};
  const auto& use = all.front();
  return forbid(a, std::string{"spec."} + use.list + (use.is_volume() ? ".image." : ".")
                     + use.policy_key + ": Unsupported value: supported values: \"Always\"");
}

} // namespace

admission_plugin always_pull_images() {
  return {.name = "AlwaysPullImages",
          .mutate = pull_always,
          .validate = check_pull_always,
          .by_default = false};
}

} // namespace troupe::admission
