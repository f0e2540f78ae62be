// What a container sees of its pod's volumes, and where.
#include "actors/kubelet/pod/make.hpp"
#include "actors/kubelet/pod/paths.hpp"
#include "actors/kubelet/pod/volumes.hpp"

#include <map>

namespace troupe::kubelet {

namespace {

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

result<std::string> path_below(const volume_mount& m, const scope& env, allowance& room) {
  auto out = m.sub_path;
  if (!m.sub_path_expr.empty()) {
    const expansion expand{.own = env, .room = room, .strict = true};
    OR_RETURN(out, expand.of(m.sub_path_expr, "the subPathExpr of volumeMount \"" + m.name + "\""));
  }
  CHECK_RETURN(check_below("subPath", out));
  return out;
}

} // namespace

result<void> add_mounts(const container_inputs& in, const scope& env, allowance& room,
                        made_container& to) {
  std::map<std::string_view, const volume*> by_name;
  for (const auto& v : in.p.volumes)
    by_name.emplace(v.name, &v);
  auto& out = to.config.mounts;
  auto own_hosts = false;
  auto own_message = false;
  for (const auto& m : in.c.mounts) {
    if (!by_name.contains(m.name))
      return failure{.reason = reason::invalid, .message = "no volume is named " + m.name};
    const auto* v = by_name.at(m.name);
    auto directory = volume_directory(in.p, *v, in.node);
    CHECK_RETURN(room.take(directory.size() + m.path.size(), "volumeMount " + m.name));
    if (is_partial(m)) {
      OR_RETURN(auto below, path_below(m, env, room));
      to.subpaths.push_back({.volume = directory,
                             .below = below,
                             .at = subpath_place(in, m),
                             .shared = m.propagation == "Bidirectional"});
    }
    out.push_back(
      {.container_path = m.path,
       .host_path = is_partial(m) ? subpath_place(in, m) : directory,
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
  return {};
}

} // namespace troupe::kubelet
