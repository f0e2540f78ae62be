#include "runtime/disks/layout.hpp"

#include "config/pki/key.hpp"
#include "runtime/host/files.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <filesystem>
#include <unistd.h>

namespace troupe::disks {
namespace {

using file_path = std::filesystem::path;

constexpr const char* data_file = "vol_data.json";
constexpr std::string_view devices = "/plugins/kubernetes.io/csi/volumeDevices/";

/// The files beside a device that is published at ROOT/plugins/.../publish/VOLUME/POD.
struct device_files {
  file_path data;
  file_path link;
};
std::optional<device_files> device_files_of(const holding& h) {
  auto at = h.at.target.rfind(std::string{devices} + "publish/");
  if (at == std::string::npos)
    return std::nullopt;
  auto root = h.at.target.substr(0, at);
  auto volume = file_path{h.at.target}.parent_path().filename().string();
  return device_files{root + std::string{devices} + volume + "/data/" + data_file,
                      root + "/pods/" + h.pod + "/volumeDevices/kubernetes.io~csi/" + volume};
}

std::string target_named(const std::string& root, const holding& h, const disk& d,
                         const std::string& name) {
  auto volumes = root + "/pods/" + h.pod + "/volumes/kubernetes.io~";
  if (d.from == source::nfs)
    return volumes + "nfs/" + name;
  if (d.what.block)
    return root + std::string{devices} + "publish/" + name + '/' + h.pod;
  return volumes + "csi/" + name + "/mount";
}

result<void> write_data(const file_path& file, const nlohmann::json& data) {
  std::error_code error;
  std::filesystem::create_directories(file.parent_path(), error);
  return runtime::write_file({file, data.dump() + '\n', 0644});
}

/// As far as they are empty.
void remove_above(file_path place, int levels) {
  for (; levels > 0; --levels) {
    place = place.parent_path();
    rmdir(place.c_str());
  }
}

/// A directory, or the file over which a device was mounted.
result<void> remove_mount_point(const file_path& place) {
  if (rmdir(place.c_str()) != 0 && (errno != ENOTDIR || unlink(place.c_str()) != 0)
      && errno == EBUSY)
    return failure{reason::conflict, place.string() + " is still mounted"};
  return {};
}

} // namespace

csi::places places_for(const std::string& root, const holding& h, const disk& d, bool staged,
                       const std::vector<holding>& others) {
  auto name = d.volume.empty() ? d.name : d.volume;
  csi::places out{.staging = {}, .target = target_named(root, h, d, name)};
  // A pod may name one claim twice, or a volume of its own like a PersistentVolume.
  if (std::ranges::any_of(others, [&](const holding& other) {
        return other.at.target == out.target || other.at.target == out.target + "/mount";
      }))
    out.target = target_named(root, h, d, name + '~' + d.name);
  if (!staged)
    return out;
  out.staging = d.what.block ? root + std::string{devices} + "staging/" + name
                             : root + "/plugins/kubernetes.io/csi/" + h.driver_name + '/'
                                 + pki::sha256_hex(h.handle) + "/globalmount";
  for (const auto& other : others)
    if (other.same_volume(h) && !other.at.staging.empty())
      out.staging = other.at.staging; // a volume is staged at one place
  return out;
}

result<void> prepare_places(const holding& h, const disk& d, const std::string& node) {
  std::error_code error; // the driver says so if it misses a directory
  nlohmann::json data{{"driverName", h.driver_name}, {"volumeHandle", h.handle}};
  if (!h.at.staging.empty())
    std::filesystem::create_directories(h.at.staging, error);
  if (h.at.staging.ends_with("/globalmount")) {
    CHECK_RETURN(write_data(file_path{h.at.staging}.parent_path() / data_file, data));
  }
  data["specVolID"] = d.volume.empty() ? d.name : d.volume;
  data["nodeName"] = node;
  data["attachmentID"] = "csi-" + pki::sha256_hex(h.handle + h.driver_name + node);
  auto above = file_path{h.at.target}.parent_path();
  if (auto device = device_files_of(h)) {
    std::filesystem::create_directories(above, error);
    std::filesystem::create_directories(device->link.parent_path(), error);
    std::filesystem::create_symlink(h.at.target, device->link, error);
    return write_data(device->data, data);
  }
  data["volumeLifecycleMode"] = d.persistent ? "Persistent" : "Ephemeral";
  return write_data(above / data_file, data);
}

result<void> clear_target(const holding& h) {
  CHECK_RETURN(remove_mount_point(h.at.target));
  auto above = file_path{h.at.target}.parent_path();
  if (auto device = device_files_of(h)) {
    unlink(device->link.c_str());
    remove_above(device->link, 3);   // UID/volumeDevices/KIND
    if (rmdir(above.c_str()) == 0) { // no other pod has it
      unlink(device->data.c_str());
      remove_above(device->data, 2);
    }
    return {};
  }
  if (h.from == source::csi)
    unlink((above / data_file).c_str());
  auto in_kind = above.filename().string().starts_with("kubernetes.io~");
  remove_above(h.at.target, in_kind ? 3 : 4); // UID/volumes/KIND, and NAME above "mount"
  return {};
}

result<void> clear_staging(const holding& h) {
  CHECK_RETURN(remove_mount_point(h.at.staging));
  if (h.at.staging.ends_with("/globalmount")) {
    unlink((file_path{h.at.staging}.parent_path() / data_file).c_str());
    remove_above(h.at.staging, 1);
  }
  return {};
}

} // namespace troupe::disks
