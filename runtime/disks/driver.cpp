#include "runtime/disks/driver.hpp"

#include "runtime/csi/registry.hpp"
#include "runtime/disks/layout.hpp"
#include "runtime/disks/parts.hpp"
#include "runtime/disks/quota.hpp"
#include "runtime/disks/survey.hpp"
#include "runtime/host/volumes.hpp"

#include <filesystem>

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

/// Goes on where the driver does not know the volume, or must not be asked again: if the kernel
/// confirms that nothing is mounted.
result<void> confirmed(const result<void>& undone, result<void> (*clear)(const holding&),
                       const holding& h) {
  if (undone || undone.error().reason == reason::not_found)
    return clear(h);
  return undone.error().reason == reason::invalid && clear(h) ? result<void>{} : undone;
}

class machine_disks final : public driver {
public:
  machine_disks(const std::string& data_dir, const options& with)
      : with_(with)
      , data_dir_(data_dir)
      , root_(root_for(data_dir))
      , ledger_(data_dir + "/mounts")
      , registry_(root_ + "/plugins_registry")
      , survey_(data_dir, with, ledger_) {}

  result<std::string> mount(const std::string& pod, const disk& d) override {
    auto turn = turn_of(d.what.handle);
    std::lock_guard alone(*turn);
    OR_RETURN(auto h, holding_for(pod, d));
    CHECK_RETURN(d.from == source::csi ? publish(d, h) : reach(d, h));
    if (!h.owned) {
      CHECK_RETURN(give_to_group(h.at.target, d));
    }
    if (!h.mounted) {
      h.owned = h.mounted = true;
      CHECK_RETURN(ledger_.put(h));
      survey_.touch(h.handle);
    }
    return h.at.target;
  }

  result<void> grow(const std::string& pod, const disk& d) override {
    auto turn = turn_of(d.what.handle);
    std::lock_guard alone(*turn);
    OR_RETURN(auto h, holding_for(pod, d));
    OR_RETURN(auto by, registry_.find(h.driver_name));
    if (!h.mounted)
      return failure{reason::conflict, "it is not mounted"};
    return by.expands ? csi::expand(by, d.what, h.at, d.grow_to) : result<void>{};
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
      survey_.touch(h.handle);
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

  void follow(const std::vector<local_claim>& all) override { survey_.follow(all); }
  void measure(urgency how) override { survey_.measure(how); }
  claim_uses uses() const override { return survey_.uses(); }

private:
  /// One thing at a time is done to a volume.
  std::shared_ptr<std::mutex> turn_of(const std::string& handle) {
    std::lock_guard lock(mutex_);
    std::erase_if(turns_, [](const auto& one) { return one.second.use_count() == 1; });
    return turns_.try_emplace(handle, std::make_shared<std::mutex>()).first->second;
  }

  /// The one that the pod has, with the paths that it began with; else a new one without paths.
  result<holding> holding_for(const std::string& pod, const disk& d) const {
    auto out = holding_of(pod, d);
    // An earlier version mounts NFS at its own path. It must not take this note for that mount.
    if (d.from == source::nfs)
      out.name += ".nfs";
    for (const auto& earlier : ledger_.of(pod))
      if (earlier.name == d.name || earlier.name == out.name) {
        if (earlier.same_volume(out))
          return earlier;
        return failure{reason::conflict, "the pod began with the volume " + earlier.handle
                                           + ": delete the pod to give it another"};
      }
    return out;
  }

  result<void> choose_places(const disk& d, holding& h, bool staged) {
    if (!h.at.target.empty())
      return {};
    auto near = [&](const holding& other) { return other.pod == h.pod || other.same_volume(h); };
    h.at = places_for(root_, h, d, staged, ledger_.where(near));
    return ledger_.put(h);
  }

  result<void> reach(const disk& d, holding& h) {
    if (d.from == source::nfs) {
      CHECK_RETURN(choose_places(d, h, false));
      return mount_nfs(d.what, h.at.target);
    }
    h.at.target = h.handle;
    if (d.from != source::directory)
      return {};
    OR_RETURN(h.at.target, open_directory(data_dir_ + "/volumes", h.handle, d.fresh));
    if (h.mounted || !with_.enforce_size)
      return {};
    if (d.fresh) {
      CHECK_RETURN(begin_project(place_above(h.at.target)));
    }
    std::ignore = limit_project(place_above(h.at.target), d.size); // the survey reports failures
    return {};
  }

  result<void> publish(const disk& d, holding& h) {
    OR_RETURN(auto by, registry_.find(h.driver_name));
    h.owned = h.owned || by.sets_group;
    CHECK_RETURN(choose_places(d, h, by.stages && d.persistent));
    if (!h.mounted) {
      CHECK_RETURN(prepare_places(h, d, with_.node));
    }
    if (!h.mounted && !h.at.staging.empty()) {
      CHECK_RETURN(csi::stage(by, d.what, h.at));
    }
    return !h.mounted || d.republish ? csi::publish(by, d.what, h.at) : result<void>{};
  }

  result<void> undo(const holding& h) {
    if (h.from == source::nfs) {
      CHECK_RETURN(unmount_nfs(h.at.target));
      return clear_target(h);
    }
    if (h.from != source::csi)
      return {};
    OR_RETURN(auto by, registry_.find(h.driver_name));
    CHECK_RETURN(confirmed(csi::unpublish(by, h.handle, h.at), clear_target, h));
    auto last =
      ledger_.where([&](const holding& other) { return other.same_volume(h); }).size() < 2;
    if (last && !h.at.staging.empty()) {
      CHECK_RETURN(confirmed(csi::unstage(by, h.handle, h.at), clear_staging, h));
    }
    csi::forget_refusals(by, h.handle, h.at.target);
    if (last)
      csi::forget_refusals(by, h.handle, {});
    return {};
  }

  options with_;
  std::string data_dir_;
  std::string root_;
  ledger ledger_;
  csi::registry registry_;
  survey survey_;
  std::mutex mutex_;
  std::map<std::string, std::shared_ptr<std::mutex>> turns_; // by handle
};

} // namespace

std::shared_ptr<driver> make_driver(const std::string& data_dir, const options& with) {
  return std::make_shared<machine_disks>(data_dir, with);
}

} // namespace troupe::disks
