// `troupe reset`: says what it will delete, asks, leaves the cluster, and gives the machine back.
#include "actors/main/install/belongings.hpp"
#include "actors/main/install/clear.hpp"
#include "actors/main/install/leave.hpp"
#include "actors/main/install/runner.hpp"
#include "actors/main/install/service.hpp"
#include "actors/main/install/units.hpp"
#include "actors/main/join/machine.hpp"
#include "actors/main/program.hpp"
#include "runtime/host/cgroup.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <iostream>
#include <unistd.h>

namespace troupe::install {
namespace {

namespace fs = std::filesystem;

/// What Troupe, containerd and the CNI plugins make when they need it; inner ones first.
constexpr std::array made_on_demand{
  "/var/lib/cni/results",        "/var/lib/cni",         "/var/log/containers", pod_logs,
  "/run/containerd/runc/k8s.io", "/run/containerd/runc", "/run/containerd/s",   "/run/containerd"};

struct reset_options {
  bool yes = false;
  bool force = false;
};

class reset {
public:
  /// Finds what is there; changes nothing.
  result<void> survey(const program::common_options& common) {
    whole_ = !common.named;
    const part named{role::node, (fs::path{common.data_dir} / "").parent_path()};
    const auto is = role_in(named.dir);
    const auto master = installed(role::master);
    const auto node = installed(role::node);
    if (common.named && (named.has("up.lock") || named.has("../up.lock")))
      return failure{
        .reason = reason::bad_request,
        .message =
          named.dir
          + " belongs to a `troupe up`: end it with `troupe down`, then delete its directory"};
    if (is && (common.named || (!master.has("") && !node.has(""))))
      take({*is, named.dir});
    else if (common.named && named.dir != master.dir && named.dir != node.dir)
      return failure{.reason = reason::not_found,
                     .message = "no master or node is in " + named.dir + "; nothing was changed"};
    else
      for (const auto& p : {master, node})
        if (whole_ || p.dir == named.dir)
          take(p);
    // Pods and rules belong to the machine: they stay while another node works on it.
    const auto all = processes_of(role::node);
    machine_ = node_ && all.size() == processes_of(*node_).size();
    return {};
  }

  [[nodiscard]] bool finds_nothing() const {
    return !master_ && !node_ && (!whole_ || access(log_root, F_OK) != 0);
  }

  void list() const {
    std::cout << "This will:\n";
    if (master_settings_) {
      const auto others = other_masters(*master_settings_);
      const auto& name = master_settings_->name;
      if (others && others->empty())
        std::cout << "  DELETE THE CLUSTER with all its objects: " << name
                  << " is its only master\n";
      else
        std::cout << "  take the master " << name << " out of its cluster"
                  << (others ? "\n" : "; if it is the only one, that DELETES THE CLUSTER\n");
    }
    if (node_)
      std::cout << "  stop the node " << node_settings_.name
                << ", and take it out of its cluster\n";
    if (machine_)
      std::cout << "  remove its " << pods_of(node_settings_).size()
                << " pods with their logs, its rules, its routes and its bridge\n"
                << "  unmount their volumes; the data of hostPath, NFS and CSI volumes stays\n";
    for (const auto* p : parts()) {
      if (const auto claims = claims_of(*p); !claims.empty())
        std::cout << "  DELETE THE DATA of " << claims.size() << " local volumes\n";
      if (!entries(p->dir + "/snapshots").empty())
        std::cout << "  DELETE THE SNAPSHOTS in " << p->dir << "/snapshots\n";
      for (const auto& path : belongings_of(*p))
        std::cout << "  delete " << path << "\n";
      if (is_installed(*p) && has_systemd())
        std::cout << "  disable " << unit_name(p->is) << "\n";
    }
    for (const auto& path : other_files())
      std::cout << "  delete " << path << "\n";
    std::cout << std::flush;
  }

  result<void> perform(bool force) {
    std::optional<own_api> admin;
    if (master_settings_) {
      auto left = leave_members(*master_settings_,
                                node_ ? master_hosts(node_settings_) : std::vector<std::string>{});
      if (!left && !force)
        return std::move(left).error();
      if (left)
        admin = std::move(*left);
      else
        std::cout
          << "The master did not leave its cluster. If others remain, run `troupe member remove "
          << master_settings_->name << "` on one of them." << std::endl;
    }
    const bool last = master_settings_ && (!admin || admin->hosts.empty());
    const bool resumes = !whole_ && runner_pid() > 0; // `troupe run` ends with both
    const auto files = other_files();
    for (const auto* p : parts()) {
      if (is_installed(*p))
        CHECK_RETURN(withdraw_unit(p->is));
      CHECK_RETURN(stop(*p));
    }
    if (machine_) {
      CHECK_RETURN(clear_node(node_settings_));
      // Its shims have outlived the unit. On cgroup v1 systemd may not hear of their end.
      (void)runtime::remove_cgroup("/system.slice/" + unit_name(role::node));
      forget_withdrawn_units();
    }
    if (node_ && node_->is_member() && !last)
      leave_nodes(node_settings_, admin ? admin : admin_beside());
    CHECK_RETURN(erase_files(files));
    return resumes && !installed_members().empty() ? wake_runner() : result<void>{};
  }

private:
  static bool is_installed(const part& p) { return p.dir == installed(p.is).dir; }

  /// Of a master that stays on this machine.
  static std::optional<own_api> admin_beside() {
    const auto with = settings_in<settings::master>(installed(role::master));
    const auto api = with ? api_of(*with) : with.error();
    return api ? std::optional{*api} : std::nullopt;
  }

  /// A node whose files are gone is known by what it left, and is taken to have had the defaults.
  void take(const part& p) {
    settings::node usual;
    usual.name = join::host_name();
    usual.data_dir = p.dir;
    const bool left = p.is == role::node && processes_of(role::node).empty()
                      && (access((std::string{run_root} + "/containerd").c_str(), F_OK) == 0
                          || !pods_of(usual).empty());
    if (!p.has("") && processes_of(p).empty() && written_unit(p.is).empty() && !left)
      return;
    if (p.is == role::node) {
      node_ = p;
      node_settings_ = read<settings::node>(p).value_or(usual);
    } else {
      master_ = p;
      master_settings_ = read<settings::master>(p);
    }
  }

  template <class T> static std::optional<T> read(const part& p) {
    auto with = settings_in<T>(p);
    if (with)
      return std::move(*with);
    std::cout << "The settings of the " << p.word() << " cannot be read (" << with.error().message
              << "). If its cluster goes on, run `"
              << (p.is == role::master ? "troupe member remove" : "kubectl delete node")
              << " NAME` on another master afterwards." << std::endl;
    return std::nullopt;
  }

  /// The node first.
  [[nodiscard]] std::vector<const part*> parts() const {
    std::vector<const part*> out;
    for (const auto* p : {&node_, &master_})
      if (*p)
        out.push_back(&**p);
    return out;
  }

  /// Outside the data directories.
  [[nodiscard]] std::vector<std::string> other_files() const {
    std::vector<std::string> out;
    std::error_code none;
    if (node_ && fs::read_symlink(kubelet_link, none) == node_->dir + "/kubelet")
      out.emplace_back(kubelet_link);
    for (const auto* p : parts())
      if (is_installed(*p))
        out.insert(out.end(), {written_unit(p->is), log_of(p->is), log_of(p->is) + ".1"});
    if (whole_)
      out.insert(out.end(), {log_root, std::string{run_root} + "/run.lock"});
    std::erase_if(out,
                  [&](const auto& path) { return !fs::exists(fs::symlink_status(path, none)); });
    return out;
  }

  [[nodiscard]] result<void> erase_files(const std::vector<std::string>& others) const {
    for (const auto* p : parts()) {
      if (!processes_of(*p).empty())
        return failure{.reason = reason::conflict,
                       .message = "something has started the " + p->word()
                                  + " again: disable your unit or script for it, and repeat this"};
      OR_RETURN(auto staying, erase_belongings(*p));
      for (const auto& path : staying)
        std::cout << path << " stays: Troupe did not make it." << std::endl;
    }
    for (const auto& path : others)
      CHECK_RETURN(erase(path));
    // The nodes of a `troupe up` have mounts of their own on these.
    for (const auto& one : processes_beside("net"))
      if (one.command.front().ends_with("troupe")
          && std::ranges::count(one.command, std::string{"up"}) > 0)
        return {};
    if (machine_)
      for (const char* empty : made_on_demand)
        rmdir(empty);
    if (processes_of(role::node).empty())
      rmdir(run_root);
    return {};
  }

  bool whole_ = false;   // no --data-dir
  bool machine_ = false; // the pods and rules here are this node's
  std::optional<part> master_;
  std::optional<part> node_;
  std::optional<settings::master> master_settings_;
  settings::node node_settings_;
};

bool confirmed() {
  std::cout << "Type yes to go on: " << std::flush;
  std::string answer;
  std::getline(std::cin, answer);
  return answer == "yes";
}

result<int> reset_machine(const program::common_options& common, const reset_options& o) {
  CHECK_RETURN(need_root("reset this machine"));
  reset it;
  CHECK_RETURN(it.survey(common));
  if (it.finds_nothing()) {
    std::cout << "No master or node is in " << data_root
              << ". Name another directory with --data-dir." << std::endl;
    return 0;
  }
  it.list();
  if (!o.yes && !confirmed())
    return failure{.reason = reason::conflict,
                   .message = "nothing was changed; --yes does it without asking"};
  OR_RETURN(const auto lock, lock_machine());
  auto done = it.perform(o.force);
  if (!has_packaged_unit(role::node)) // else it is the package's
    rmdir(data_root);
  CHECK_RETURN(std::move(done));
  std::cout << "Done." << std::endl;
  return 0;
}

} // namespace
} // namespace troupe::install

namespace troupe::program {

command reset_command(options& line) {
  auto o = std::make_shared<install::reset_options>();
  line.add("-y,--yes", o->yes, "do not ask");
  line.add("--force", o->force, "also when its master cannot leave the cluster in order");
  return [o](const common_options& common) { return install::reset_machine(common, *o); };
}

} // namespace troupe::program
