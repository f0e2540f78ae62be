#include "runtime/cri/layers.hpp"

#include "containerd_events.pb.h"

#include <sstream>

namespace troupe::cri {

namespace {

namespace native = ::containerd::services::events::v1;

result<std::vector<std::string>> directories_of(const native::MountsResponse& root) {
  std::vector<std::string> out;
  for (const auto& mount : root.mounts())
    for (std::string_view key : {"upperdir=", "lowerdir="})
      for (const auto& option : mount.options())
        if (mount.type() == "overlay" && option.starts_with(key)) {
          std::istringstream list(option.substr(key.size()));
          for (std::string one; std::getline(list, one, ':');)
            out.push_back(one);
        }
  if (out.empty())
    return failure{reason::method_not_allowed,
                   "volumes of images need containerd's snapshotter overlayfs"};
  return out;
}

} // namespace

runtime::container_config holder_of(const runtime::image_to_hold& what) {
  runtime::container_config out;
  out.name = "volume." + what.volume; // no container's name has a dot
  out.image = what.image;
  out.command = {"/never-started"};
  out.labels = {{"troupe:image-volume", what.sandbox_id + "/" + what.volume}};
  out.security.namespaces = what.sandbox.namespaces;
  out.security.run_as_user = 0; // the image need not have the user that it names
  out.security.run_as_group = 0;
  return out;
}

void ask_layers(const containerd_line& line, const std::string& container_id,
                runtime::reply<std::vector<std::string>> to) {
  native::GetContainerRequest request;
  request.set_id(container_id);
  call_containerd<native::GetContainerResponse>(
    line, "/containerd.services.containers.v1.Containers/Get", std::move(request),
    [line, to = std::move(to)](const result<native::GetContainerResponse>& found) {
      if (!found)
        return to(found.error());
      native::MountsRequest of;
      of.set_snapshotter(found->container().snapshotter());
      of.set_key(found->container().snapshot_key());
      call_containerd<native::MountsResponse>(
        line, "/containerd.services.snapshots.v1.Snapshots/Mounts", std::move(of),
        [to](const result<native::MountsResponse>& root) {
          if (!root)
            return to(root.error());
          to(directories_of(*root));
        });
    });
}

void ask_downloads(const containerd_line& line, runtime::reply<runtime::downloads> to) {
  call_containerd<native::ListStatusesResponse>(
    line, "/containerd.services.content.v1.Content/ListStatuses", native::ListStatusesRequest{},
    [to = std::move(to)](const result<native::ListStatusesResponse>& all) {
      if (!all)
        return to(all.error());
      runtime::downloads out;
      for (const auto& one : all->statuses()) {
        ++out.layers;
        out.bytes += one.offset();
        out.of_bytes += one.total();
      }
      to(out);
    });
}

} // namespace troupe::cri
