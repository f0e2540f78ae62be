// What a container sees of its pod's volumes, and where.
#include "actors/kubelet/pod/make.hpp"
#include "actors/kubelet/pod/volumes.hpp"

#include <algorithm>
#include <filesystem>

namespace troupe::kubelet {

namespace {

const volume* volume_of(const pod& p, const volume_mount& m) {
  auto v = std::find_if(p.volumes.begin(), p.volumes.end(),
                        [&](const auto& one) { return one.name == m.name; });
  return v == p.volumes.end() ? nullptr : &*v;
}

bool is_partial(const volume_mount& m) { return !m.sub_path.empty() || !m.sub_path_expr.empty(); }

/// Where a part of a volume is bound: by the place of its mount in the container.
std::string subpath_place(const container_inputs& in, const volume_mount& m) {
  return pod_directory(in.p, in.node) + "/subpaths/" + in.c.name + "/"
         + std::to_string(&m - in.c.mounts.data());
}

runtime::mount::propagation spread_of(const volume_mount& m) {
  using runtime::mount;
  return m.propagation == "Bidirectional"     ? mount::propagation::bidirectional
         : m.propagation == "HostToContainer" ? mount::propagation::host_to_container
                                              : mount::propagation::none;
}

runtime::mount::recursion recursion_of(const volume_mount& m) {
  using runtime::mount;
  return m.read_only_below == "Enabled"      ? mount::recursion::yes
         : m.read_only_below == "IfPossible" ? mount::recursion::if_possible
                                             : mount::recursion::no;
}

result<std::string> path_below(const volume_mount& m, const variables& env) {
  auto bad = [](std::string message) {
    return failure{.reason = reason::invalid, .message = std::move(message)};
  };
  std::set<std::string> unset;
  auto out = m.sub_path_expr.empty() ? m.sub_path : expand(m.sub_path_expr, env, &unset);
  if (!unset.empty())
    return bad("missing value for " + *unset.begin() + " in the subPathExpr of volumeMount \""
               + m.name + "\"");
  auto path = std::filesystem::path(out);
  if (path.is_absolute())
    return bad("subPath \"" + out + "\" must not be an absolute path");
  if (std::find(path.begin(), path.end(), "..") != path.end())
    return bad("subPath \"" + out + "\" must not contain '..'");
  return out;
}

} // namespace

result<std::vector<runtime::mount>> mounts_of(const container_inputs& in) {
  std::vector<runtime::mount> out;
  auto own_hosts = false;
  auto own_message = false;
  for (const auto& m : in.c.mounts) {
    const auto* v = volume_of(in.p, m);
    if (v == nullptr)
      return failure{.reason = reason::invalid, .message = "no volume is named " + m.name};
    out.push_back(
      {.container_path = m.path,
       .host_path = is_partial(m) ? subpath_place(in, m) : volume_directory(in.p, *v, in.node),
       .read_only = m.read_only || !is_plain(*v), // what is shown is the kubelet's alone to write
       .spread = spread_of(m),
       .read_only_below = recursion_of(m),
       .relabel = v->source != "hostPath" && v->source != "image",
       .keeps_owners = v->source == "image"}); // the kernel cannot shift those of an overlay
    own_hosts = own_hosts || m.path == "/etc/hosts";
    own_message = own_message || m.path == in.c.termination_message_path;
  }
  if (!own_message && in.c.termination_message_path.starts_with('/'))
    out.push_back({.container_path = in.c.termination_message_path,
                   .host_path = message_file(in.p, in.c.name, in.attempt, in.node),
                   .relabel = true});
  if (!own_hosts && has_own_hosts(in.p))
    out.push_back(
      {.container_path = "/etc/hosts", .host_path = hosts_file(in.p, in.node), .relabel = true});
  return out;
}

result<std::vector<runtime::subpath_to_mount>> subpaths_of(const container_inputs& in) {
  std::vector<runtime::subpath_to_mount> out;
  for (const auto& m : in.c.mounts) {
    const auto* v = volume_of(in.p, m);
    if (v == nullptr || !is_partial(m))
      continue;
    OR_RETURN(auto env, variables_of(in));
    OR_RETURN(auto below, path_below(m, env));
    out.push_back({.volume = volume_directory(in.p, *v, in.node),
                   .below = below,
                   .at = subpath_place(in, m),
                   .shared = m.propagation == "Bidirectional"});
  }
  return out;
}

} // namespace troupe::kubelet
