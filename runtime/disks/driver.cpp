#include "runtime/disks/driver.hpp"

#include "config/pki/key.hpp"
#include "runtime/csi/registry.hpp"
#include "runtime/disks/ledger.hpp"
#include "runtime/disks/parts.hpp"
#include "runtime/host/volumes.hpp"

#include <filesystem>
#include <unistd.h>

namespace troupe::disks {
namespace {

namespace fs = std::filesystem;

/// The manifests of CSI drivers name Kubernetes' path: where it leads here, they are told that one.
std::string root_for(const std::string& data_dir) {
  constexpr const char* usual = "/var/lib/kubelet";
  auto own = data_dir + "/kubelet";
  std::error_code error;
  for (const char* part : {"/pods", "/plugins", "/plugins_registry"})
    fs::create_directories(own + part, error);
  return fs::equivalent(own, usual, error) ? usual : fs::absolute(own, error).string();
}

/// Removes the place of a mount and `above` directories over it, as far as they are empty.
result<void> remove_place(fs::path place, int above) {
  if (rmdir(place.c_str()) != 0 && errno == EBUSY)
    return failure{reason::conflict, place.string() + " is still mounted"};
  for (; above > 0; --above) {
    place = place.parent_path();
    rmdir(place.c_str());
  }
  return {};
}

class machine_disks final : public driver {
public:
  explicit machine_disks(const std::string& data_dir)
      : data_dir_(data_dir)
      , root_(root_for(data_dir))
      , ledger_(data_dir + "/mounts")
      , registry_(root_ + "/plugins_registry") {}

  result<std::string> mount(const std::string& pod, const disk& d) override {
    auto h = holding_of(pod, d);
    auto turn = turn_of(h.handle);
    std::lock_guard alone(*turn);
    for (const auto& earlier : ledger_.of(pod))
      if (earlier.name == d.name && earlier.same_volume(h))
        h = earlier;
      else if (earlier.name == d.name)
        return failure{reason::conflict, "the pod began with the volume " + earlier.handle
                                           + ": delete the pod to give it another"};
    CHECK_RETURN(d.from == source::csi ? publish(d, h) : reach(d, h));
    if (!h.owned) {
      CHECK_RETURN(give_to_group(h.at.target, d.what.group, d.owned));
    }
    if (!h.mounted) {
      h.owned = h.mounted = true;
      CHECK_RETURN(ledger_.put(h));
    }
    return h.at.target;
  }

  result<void> release(const std::string& pod) override {
    auto all = ledger_.of(pod);
    if (!all.empty()) { // parts of volumes that are bound there would keep them busy
      CHECK_RETURN(runtime::remove_directory(data_dir_ + "/pods/" + pod + "/subpaths"));
    }
    result<void> out;
    for (const auto& h : all) {
      auto turn = turn_of(h.handle);
      std::lock_guard alone(*turn);
      if (auto done = undo(h))
        ledger_.drop(h);
      else
        out = failure{done.error().reason, "UnmountVolume.TearDown failed for volume \"" + h.name
                                             + "\" : " + done.error().message};
    }
    return out;
  }

  holdings held() const override { return ledger_.sum(); }

  result<void> remove_directory(const std::string& name) override {
    auto turn = turn_of(name);
    std::lock_guard alone(*turn);
    CHECK_RETURN(ledger_.check_unused(name));
    return delete_directory(data_dir_ + "/volumes", name);
  }

  std::vector<csi::plugin> plugins() override { return registry_.look(); }

private:
  static constexpr int pod_levels = 4; // UID/volumes/KIND/NAME

  /// One thing at a time is done to a volume.
  std::shared_ptr<std::mutex> turn_of(const std::string& handle) {
    std::lock_guard lock(mutex_);
    std::erase_if(turns_, [](const auto& one) { return one.second.use_count() == 1; });
    return turns_.try_emplace(handle, std::make_shared<std::mutex>()).first->second;
  }

  std::string target_of(const holding& h, const char* kind) const {
    return root_ + "/pods/" + h.pod + "/volumes/kubernetes.io~" + kind + '/' + h.name + "/mount";
  }

  result<void> reach(const disk& d, holding& h) {
    if (d.from == source::nfs) {
      h.at.target = target_of(h, "nfs");
      CHECK_RETURN(ledger_.put(h));
      return mount_nfs(d.what, h.at.target);
    }
    h.at.target = h.handle;
    if (d.from == source::directory) {
      OR_RETURN(h.at.target, open_directory(data_dir_ + "/volumes", h.handle, d.fresh));
    }
    return {};
  }

  result<void> publish(const disk& d, holding& h) {
    OR_RETURN(auto by, registry_.find(h.driver_name));
    if (h.at.target.empty()) {
      h.at.target = target_of(h, "csi");
      if (by.stages && d.persistent)
        h.at.staging = root_ + "/plugins/kubernetes.io/csi/" + by.name + '/'
                       + pki::sha256_hex(h.handle) + "/globalmount";
      h.owned = by.sets_group;
      CHECK_RETURN(ledger_.put(h));
    }
    std::error_code error; // the driver says so if it misses a directory
    if (!h.mounted && !h.at.staging.empty()) {
      fs::create_directories(h.at.staging, error);
      CHECK_RETURN(csi::stage(by, d.what, h.at));
    }
    if (!h.mounted || d.republish) {
      fs::create_directories(fs::path(h.at.target).parent_path(), error);
      CHECK_RETURN(csi::publish(by, d.what, h.at));
    }
    return d.grow_to > 0 && by.expands ? csi::expand(by, d.what, h.at, d.grow_to) : result<void>{};
  }

  result<void> undo(const holding& h) {
    if (h.from == source::nfs) {
      CHECK_RETURN(unmount_nfs(h.at.target));
      return remove_place(h.at.target, pod_levels);
    }
    if (h.from != source::csi)
      return {};
    OR_RETURN(auto by, registry_.find(h.driver_name));
    // A volume that the driver does not know was never mounted, as the kernel then confirms.
    auto unless_unknown = [](const result<void>& r) {
      return r || r.error().reason == reason::not_found ? result<void>{} : r;
    };
    CHECK_RETURN(unless_unknown(csi::unpublish(by, h.handle, h.at)));
    CHECK_RETURN(remove_place(h.at.target, pod_levels));
    auto users = ledger_.where([&](const holding& other) { return other.same_volume(h); });
    if (h.at.staging.empty() || users.size() > 1)
      return {};
    CHECK_RETURN(unless_unknown(csi::unstage(by, h.handle, h.at)));
    return remove_place(h.at.staging, 1);
  }

  std::string data_dir_;
  std::string root_;
  ledger ledger_;
  csi::registry registry_;
  std::mutex mutex_;
  std::map<std::string, std::shared_ptr<std::mutex>> turns_; // by handle
};

} // namespace

std::shared_ptr<driver> make_driver(const std::string& data_dir) {
  return std::make_shared<machine_disks>(data_dir);
}

} // namespace troupe::disks
