#include "runtime/cri/users.hpp"

#include <charconv>
#include <set>

namespace troupe::cri {

namespace {

constexpr auto first_id_label = "troupe:first-host-id"; // no label of a pod has a colon

/// 0: none.
template <class Labels> std::uint32_t first_id_in(const Labels& labels) {
  std::uint32_t out = 0;
  if (auto found = labels.find(first_id_label); found != labels.end())
    std::from_chars(found->second.data(), found->second.data() + found->second.size(), out);
  return out;
}

wire::IDMapping mapping_from(std::uint32_t first) {
  wire::IDMapping out;
  out.set_host_id(first);
  out.set_length(id_ranges::length);
  return out;
}

template <class Config> void give_namespace(Config& config, std::uint32_t first) {
  auto& security = *config.mutable_linux()->mutable_security_context();
  auto& users = *security.mutable_namespace_options()->mutable_userns_options();
  users.set_mode(wire::POD);
  *users.add_uids() = *users.add_gids() = mapping_from(first);
}

} // namespace

result<std::uint32_t> id_ranges::take(const wire::ListPodSandboxResponse& all) {
  std::set<std::uint32_t> used;
  for (const auto& one : all.items())
    used.insert(first_id_in(one.labels()));
  for (std::uint32_t tried = 0; tried < count; ++tried)
    if (std::uint32_t first = lowest + next_++ % count * length; !used.contains(first))
      return first;
  return failure{reason::too_many_requests,
                 "all " + std::to_string(count) + " user namespaces of this node are in use"};
}

result<std::uint32_t> first_id_of(const wire::PodSandboxStatus& sandbox) {
  if (auto first = first_id_in(sandbox.labels()); first != 0)
    return first;
  return failure{reason::invalid, "sandbox " + sandbox.id() + " has no user namespace"};
}

void shift_users(wire::PodSandboxConfig& sandbox, std::uint32_t first) {
  (*sandbox.mutable_labels())[first_id_label] = std::to_string(first);
  give_namespace(sandbox, first);
}

void shift_users(wire::CreateContainerRequest& request, const std::vector<runtime::mount>& mounts,
                 std::uint32_t first) {
  shift_users(*request.mutable_sandbox_config(), first);
  give_namespace(*request.mutable_config(), first);
  for (std::size_t i = 0; i < mounts.size(); ++i)
    if (!mounts[i].keeps_owners) {
      auto& one = *request.mutable_config()->mutable_mounts(static_cast<int>(i));
      *one.add_uid_mappings() = *one.add_gid_mappings() = mapping_from(first);
    }
}

} // namespace troupe::cri
