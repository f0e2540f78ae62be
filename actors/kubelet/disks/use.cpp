#include "actors/kubelet/disks/use.hpp"

#include "config/api/views/reader.hpp"

namespace troupe::kubelet::mounting {

bool is_disk(const volume& v) {
  return v.source == "persistentVolumeClaim" || v.source == "ephemeral" || v.source == "csi"
         || v.source == "nfs";
}

result<std::vector<runtime::device>> use_disks(const disk_places& places, const api::object& object,
                                               pod& p, container& c) {
  for (auto& v : p.volumes)
    if (auto at = places.find(v.name); at != places.end()) {
      v.source = "hostPath";
      v.host_path = at->second.path;
      v.host_path_type = at->second.type;
    }
  std::string wrong;
  for (auto& m : c.mounts)
    if (auto at = places.find(m.name); at != places.end()) {
      m.read_only = m.read_only || at->second.read_only;
      if (at->second.block)
        wrong = m.name + " has volumeMode Block, but is specified in volumeMounts";
    }
  std::vector<runtime::device> out;
  auto add = [&](views::reader device) {
    if (auto at = places.find(device["name"].text()); at != places.end() && at->second.block)
      out.push_back({device["devicePath"].text(), at->second.path, at->second.read_only});
    else
      wrong =
        device["name"].text() + " has volumeMode Filesystem, but is specified in volumeDevices";
  };
  OR_RETURN(auto root, views::reader::of(object));
  for (const char* list : {"initContainers", "containers", "ephemeralContainers"})
    root["spec"][list].each([&](views::reader one) {
      if (one["name"].view() == c.name)
        one["volumeDevices"].each(add);
    });
  if (!wrong.empty())
    return failure{.reason = reason::invalid, .message = "volume " + wrong};
  return out;
}

} // namespace troupe::kubelet::mounting
