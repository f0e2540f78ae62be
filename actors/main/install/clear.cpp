#include "actors/main/install/clear.hpp"

#include "actors/kubelet/pod/make.hpp"
#include "actors/main/node/node_network.hpp"
#include "actors/main/node/node_runtime.hpp"
#include "config/base/dns_names.hpp"
#include "runtime/disks/driver.hpp"
#include "runtime/host/cgroup.hpp"
#include "runtime/host/volumes.hpp"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <future>
#include <iostream>
#include <poll.h>
#include <sstream>
#include <sys/stat.h>
#include <unistd.h>

namespace troupe::install {
namespace {

namespace fs = std::filesystem;

constexpr duration container_grace = 10s;
constexpr duration runtime_within = 30s;
constexpr int cgroup_tries = 200; // 50 ms apart

const std::string own_state = std::string{run_root} + "/containerd";

std::string last_of(const std::string& path) { return fs::path{path}.filename(); }

std::string cgroup_root(const settings::node& with) {
  return with.cgroup_root.empty() ? "/troupe/" + with.cluster + "/" + fitted_name(with.name, 63)
                                  : with.cgroup_root;
}

/// As either cgroup driver names it. None under "/": a kubelet has its pods there too.
std::vector<std::string> groups_of_pods(const settings::node& with) {
  if (fs::path{cgroup_root(with)}.relative_path().empty())
    return {};
  const auto group = cgroup_root(with) + "/kubepods";
  return {group, kubelet::slice_of(group)};
}

/// Asks for all at once, and waits for all.
template <class Item, class Call> result<void> for_all(const std::vector<Item>& items, Call call) {
  std::vector<std::future<result<void>>> answers;
  for (const auto& item : items) {
    auto promise = std::make_shared<std::promise<result<void>>>();
    answers.push_back(promise->get_future());
    call(item, [promise](result<void> done) { promise->set_value(std::move(done)); });
  }
  outcomes out;
  for (auto& one : answers)
    out.add(one.get());
  return out.all();
}

result<runtime::inventory> inventory_of(runtime::driver& driver) {
  for (const auto end = std::chrono::steady_clock::now() + runtime_within;; poll(nullptr, 0, 100)) {
    auto promise = std::make_shared<std::promise<result<runtime::inventory>>>();
    driver.list([promise](result<runtime::inventory> all) { promise->set_value(std::move(all)); });
    if (auto all = promise->get_future().get(); all || std::chrono::steady_clock::now() > end)
      return all;
  }
}

result<void> remove_pods(runtime::driver& driver, runtime::inventory of,
                         const std::set<std::string>& uids) {
  std::erase_if(of.containers, [&](const auto& one) { return !uids.contains(one.pod_uid); });
  std::erase_if(of.sandboxes, [&](const auto& one) { return !uids.contains(one.pod.uid); });
  outcomes out;
  out.add(for_all(of.containers, [&](const auto& one, auto then) {
    driver.stop_container(one.id, container_grace, then);
  }));
  out.add(
    for_all(of.sandboxes, [&](const auto& one, auto then) { driver.stop_sandbox(one.id, then); }));
  out.add(for_all(of.sandboxes,
                  [&](const auto& one, auto then) { driver.remove_sandbox(one.id, then); }));
  return out.all();
}

/// Pods with volumes first: the CSI drivers that take the volumes back are pods too.
result<void> remove_in_order(const settings::node& with, std::set<std::string>& uids) {
  program::container_runtime on;
  CHECK_RETURN(program::start_runtime(with, on));
  on.preparing.request_stop();
  OR_RETURN(auto all, inventory_of(*on.driver));
  if (on.own)
    for (const auto& one : all.sandboxes)
      uids.insert(one.pod.uid);
  const auto disks = disks::make_driver(with.data_dir);
  const auto holders = disks->held().pods;
  outcomes out;
  out.add(remove_pods(*on.driver, all, holders));
  for (const auto& uid : holders)
    if (auto released = disks->release(uid); !released)
      std::cerr << "troupe: " << released.error().message << "; it is unmounted without its driver"
                << std::endl;
  out.add(remove_pods(*on.driver, all, uids));
  return out.all();
}

/// Its own containerd, if it has outlived the node, its shims, and their containers.
result<void> kill_own_runtime(const settings::node& with) {
  const auto all = processes_beside("mnt");
  outcomes out;
  for (const auto& one : all) {
    const auto names = [&](const std::string& word) {
      return std::ranges::count(one.command, word) > 0;
    };
    if (!last_of(one.command.front()).starts_with("containerd")
        || !(names(own_state + "/containerd.sock")
             || names(with.data_dir + "/containerd/config.toml")))
      continue;
    for (const auto& thread : entries("/proc/" + std::to_string(one.pid) + "/task")) {
      std::istringstream children{runtime::text_of(thread + "/children")};
      for (pid_t child = 0; children >> child;)
        kill(child, SIGKILL);
    }
    if (const auto id = std::ranges::find(one.command, "-id"); one.command.end() - id > 1)
      out.add(erase("/run/containerd/runc/k8s.io/" + last_of(id[1])));
    out.add(end_process(one.pid, 0s));
  }
  for (const auto& bundle : entries(own_state + "/io.containerd.runtime.v2.task/k8s.io")) {
    out.add(erase("/run/containerd/runc/k8s.io/" + last_of(bundle)));
    if (const auto socket = runtime::text_of(bundle + "/address");
        socket.starts_with("unix:///run/containerd/s/"))
      out.add(erase("/run/containerd/s/" + last_of(socket)));
  }
  out.add(erase(own_state));
  return out.all();
}

result<void> remove_groups(const settings::node& with) {
  for (const auto& group : groups_of_pods(with)) {
    for (int tries = 0;; ++tries, poll(nullptr, 0, 50)) {
      runtime::kill_cgroup(group);
      auto removed = runtime::remove_cgroup(group);
      if (removed)
        break;
      if (tries == cgroup_tries)
        return removed;
    }
  }
  if (with.cgroup_root.empty()) {
    runtime::remove_unused_cgroups(cgroup_root(with));
    runtime::remove_unused_cgroups(kubelet::slice_of(cgroup_root(with)));
  }
  return {};
}

/// In a directory that others may use too: NAMESPACE_NAME_UID, and the links into those.
result<void> remove_logs(const fs::path& root, const std::set<std::string>& uids) {
  const auto ours = [&](const std::string& pod) {
    return uids.contains(pod.substr(pod.rfind('_') + 1));
  };
  outcomes out;
  std::error_code no_link;
  for (const auto& link : entries(root.parent_path() / "containers"))
    if (ours(fs::read_symlink(link, no_link).parent_path().parent_path().filename()))
      out.add(erase(link));
  for (const auto& pod : entries(root))
    if (ours(pod))
      out.add(erase(pod));
  return out.all();
}

} // namespace

std::vector<std::string> entries(const std::string& directory) {
  std::vector<std::string> out;
  std::error_code error;
  for (fs::directory_iterator at{directory, error}, end; at != end; at.increment(error))
    out.push_back(at->path());
  std::ranges::sort(out);
  return out;
}

result<void> erase(const std::string& path) {
  struct stat it {};
  if (lstat(path.c_str(), &it) != 0 && errno == ENOENT)
    return {};
  while (!S_ISLNK(it.st_mode) && runtime::unmount(path)) {
  }
  if (unlink(path.c_str()) == 0)
    return {};
  if (errno != EISDIR)
    return system_failure("remove " + path, errno);
  if (rmdir(path.c_str()) == 0)
    return {};
  if (errno == EBUSY) // whatever is in it is another file system's
    return system_failure("unmount " + path, errno);
  return runtime::remove_directory(path);
}

std::set<std::string> pods_of(const settings::node& with) {
  constexpr auto of_uid = "0123456789abcdef-";
  std::set<std::string> out;
  const auto take = [&](const std::string& uid) {
    if (uid.size() >= 32 && uid.find_first_not_of(of_uid) == std::string::npos)
      out.insert(uid);
  };
  for (const auto& pod : entries(with.data_dir + "/pods"))
    take(last_of(pod));
  std::error_code error;
  for (const auto& group : groups_of_pods(with))
    for (const char* top : {"/sys/fs/cgroup", "/sys/fs/cgroup/pids"})
      for (fs::recursive_directory_iterator at{top + group, error}, end; at != end;
           at.increment(error))
        if (auto name = at->path().stem().string(); name.rfind("pod") != std::string::npos) {
          std::ranges::replace(name, '_', '-'); // as in a slice's name
          take(name.substr(name.rfind("pod") + 3));
        }
  return out;
}

result<void> clear_node(const settings::node& with) {
  if (with.runtime == settings::runtime_kind::simulated)
    return {};
  auto uids = pods_of(with);
  outcomes out;
  std::error_code error;
  if (!with.runtime_endpoint.empty()) {
    // Its pods may still run, with files in the data directory.
    if (!uids.empty())
      CHECK_RETURN(remove_in_order(with, uids));
  } else {
    if (!uids.empty() && fs::exists(with.data_dir + "/containerd/config.toml", error))
      if (auto removed = remove_in_order(with, uids); !removed)
        std::cerr << "troupe: " << removed.error().message << "; the pods are killed" << std::endl;
    out.add(kill_own_runtime(with));
  }
  out.add(remove_groups(with));
  const auto real = fs::weakly_canonical(with.data_dir, error).string();
  for (const char* below : {"/pods", "/kubelet"})
    for (const auto& at : runtime::mounted_below(real + below))
      runtime::unmount(at);
  out.add(remove_logs(pod_logs, uids));
  if (!with.pod_logs.empty())
    out.add(remove_logs(with.pod_logs, uids));
  out.add(program::remove_network(with));
  return out.all();
}

} // namespace troupe::install
