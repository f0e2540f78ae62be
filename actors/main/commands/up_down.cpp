// up and down: the whole cluster on this machine.
#include "actors/main/commands/up_down.hpp"

#include "actors/controllers/selection.hpp"
#include "actors/main/commands/cluster.hpp"
#include "actors/main/commands/image.hpp"
#include "actors/main/commands/readiness.hpp"
#include "actors/main/program.hpp"
#include "actors/main/up/control.hpp"
#include "actors/main/up/files.hpp"
#include "actors/main/up/layout.hpp"
#include "actors/main/up/supervise.hpp"
#include "config/base/ip_range.hpp"
#include "config/settings/settings.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <arpa/inet.h>
#include <atomic>
#include <csignal>
#include <filesystem>
#include <iostream>
#include <poll.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>

namespace troupe::program {
namespace {

namespace fs = std::filesystem;

instant now() { return std::chrono::system_clock::now(); }

result<std::uint16_t> free_port() {
  int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in at{};
  at.sin_family = AF_INET;
  at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof(at);
  bool bound = bind(fd, reinterpret_cast<sockaddr*>(&at), size) == 0
               && getsockname(fd, reinterpret_cast<sockaddr*>(&at), &size) == 0;
  auto why = errno;
  close(fd);
  if (!bound)
    return system_failure("find a free port on 127.0.0.1", why);
  return ntohs(at.sin_port);
}

/// The port of the last `troupe up` here, so that kubeconfigs stay good.
result<std::uint16_t> choose_port(const settings::up& wanted) {
  if (wanted.api_port != 0)
    return wanted.api_port;
  auto before = up::load_state(wanted.data_dir + "/up.json");
  if (before && before->api_port != 0)
    return before->api_port;
  return free_port();
}

result<settings::up> settings_of(const common_options& common, const up_options& o) {
  auto sets = o.set.sets;
  sets.push_back("dataDir=" + common.data_dir);
  if (o.masters != 0)
    sets.push_back("masters=" + std::to_string(o.masters));
  if (o.nodes_given)
    sets.push_back("nodes=" + std::to_string(o.nodes));
  if (!o.runtime.empty())
    sets.push_back("node.runtime=" + o.runtime);
  if (!o.addons.empty())
    sets.push_back("addons=" + o.addons);
  auto environment = settings::environment();
  // The processes get theirs from us, whole: TROUPE_MASTERS=5 or TROUPE_DATA_DIR is said to `up`.
  for (const auto& [name, value] : environment)
    unsetenv(name.c_str());
  OR_RETURN(auto out,
            settings::load<settings::up>(
              {.file = o.set.config, .environment = std::move(environment), .sets = sets}));
  // Told here, not in each master's log.
  CHECK_RETURN(control::selection::from(out.master.controllers));
  return out;
}

result<up::layout> layout_of(const settings::up& wanted) {
  std::error_code why;
  fs::create_directories(wanted.data_dir, why);
  if (why)
    return failure{.message = "create " + wanted.data_dir + ": " + why.message()};
  OR_RETURN(auto port, choose_port(wanted));
  return up::plan(wanted, {.program = fs::read_symlink("/proc/self/exe"),
                           .namespaces = wanted.namespaces && geteuid() == 0,
                           .api_port = port});
}

/// Masters without a store would found a cluster of their own and outvote those that have one.
result<void> check_stores(const up::layout& l) {
  std::string with;
  std::string without;
  for (const auto& m : l.masters) {
    auto& names = fs::exists(m.data_dir + "/store") ? with : without;
    names += (names.empty() ? "" : ", ") + m.name;
  }
  if (with.empty() || without.empty())
    return {};
  return failure{.reason = reason::conflict,
                 .message = "start the cluster in " + l.dir + ": " + with + " has data and "
                            + without
                            + " has none, and would found another cluster; bring DIR/NAME/store "
                              "back (as many masters as at first), or restore a snapshot into "
                              "another directory (troupe snapshot restore --for-up)"};
}

/// Each `troupe up` needs its settings anew, and the store holds addresses of the primary family.
result<void> check_families(const up::layout& l) {
  const auto& first = l.masters.front();
  const auto before = settings::load<settings::master>({.file = l.config_file(first.name)});
  if (!before || !fs::exists(first.data_dir + "/store"))
    return {};
  const auto& had = before->net;
  auto both = [](const std::string& a, const std::string& b) {
    return b.empty() ? a : a + ',' + b;
  };
  const auto sets =
    "--set clusterCIDR=" + both(had.pod_cidr, had.second_pod_cidr)
    + " --set serviceClusterIPRange=" + both(had.service_cidr, had.second_service_cidr);
  if (family_of(had.service_cidr) != family_of(first.net.service_cidr))
    return failure{.reason = reason::conflict,
                   .message = "start the cluster in " + l.dir
                              + ": its primary IP family cannot change; give " + sets
                              + ", or another --data-dir"};
  if (!had.second_pod_cidr.empty() && first.net.second_pod_cidr.empty())
    std::cerr << "troupe: this cluster had two IP families, and goes on with one; to keep both, "
                 "start it with "
              << sets << std::endl;
  return {};
}

/// What lies in DIR/images goes onto every node, as `troupe image` does it.
result<int> import_images(const common_options& common) {
  std::vector<std::string> archives;
  std::error_code none;
  for (const auto& file : fs::directory_iterator{common.data_dir + "/images", none})
    if (file.path().extension() == ".tar")
      archives.push_back(file.path().string());
  std::sort(archives.begin(), archives.end());
  if (archives.empty())
    return 0;
  return import_images(common, archives);
}

/// True when all is ready within the time; `why` says what was not.
bool wait_ready(const common_options& common, readiness cluster, duration within,
                const std::atomic<bool>& stop, std::string& why) {
  auto deadline = now() + within;
  while (!stop) {
    why = cluster.missing();
    if (why.empty()) {
      auto there = import_images(common);
      why = there ? "" : there.error().message;
      return why.empty();
    }
    if (now() >= deadline)
      return false;
    cluster.pause();
  }
  return false;
}

void print_ready(const up::layout& l) { std::cout << l.kubeconfig() << std::endl; }

/// The supervisor in this process; returns when the cluster has ended.
result<int> supervise(const common_options& common, const up::layout& l, duration ready_within,
                      bool say_ready) {
  up::process_supervisor supervisor{l, now};
  CHECK_RETURN(supervisor.open());
  CHECK_RETURN(up::prepare_files(l, now()));
  std::atomic<bool> stop = false;
  std::thread waiter;
  if (say_ready)
    waiter = std::thread{[&, cluster = readiness{common, l}] {
      std::string why;
      if (wait_ready(common, cluster, ready_within, stop, why))
        print_ready(l);
      else if (!stop)
        std::cerr << "the cluster is not ready after "
                  << std::chrono::duration_cast<std::chrono::seconds>(ready_within).count()
                  << " s: " << why << std::endl;
    }};
  auto done = supervisor.run();
  stop = true;
  if (waiter.joinable())
    waiter.join();
  CHECK_RETURN(std::move(done));
  return 0;
}

/// The supervisor in the background: a process of its own session that writes to DIR/up.log.
result<int> detach(const common_options& common, const up::layout& l, duration ready_within) {
  auto log = l.dir + "/up.log";
  readiness cluster{common, l};
  auto child = fork();
  if (child < 0)
    return system_failure("go to the background", errno);
  if (child == 0) {
    setsid();
    if (!freopen(log.c_str(), "a", stderr) || !freopen("/dev/null", "r", stdin)
        || !freopen("/dev/null", "w", stdout))
      _exit(1);
    auto done = supervise(common, l, ready_within, false);
    if (!done)
      std::cerr << "troupe: " << done.error().message << std::endl;
    _exit(done ? *done : 1);
  }
  std::string why = "it was not started";
  auto deadline = now() + ready_within;
  while (now() < deadline) {
    int status = 0;
    if (waitpid(child, &status, WNOHANG) == child)
      return failure{.message = "the cluster ended while it started; " + log + " says why"};
    why = cluster.missing();
    if (why.empty()) {
      CHECK_RETURN(import_images(common));
      print_ready(l);
      return 0;
    }
    cluster.pause();
  }
  return failure{.reason = reason::timeout,
                 .message = "the cluster is not ready: " + why + "; the logs are in " + l.dir
                            + "/*/log; `troupe down` ends it"};
}

result<int> run_up(const common_options& common, const up_options& o) {
  OR_RETURN(auto wanted, settings_of(common, o));
  warn_of(wanted);
  OR_RETURN(auto l, layout_of(wanted));
  // Already there: start what was put down.
  if (auto raised = up::ask_control(l.control_socket(), {{"do", "raise"}}, 5s)) {
    std::atomic<bool> stop = false;
    std::string why;
    if (!wait_ready(common, {common, l}, wanted.ready_within, stop, why))
      return failure{.reason = reason::timeout, .message = "the cluster is not ready: " + why};
    print_ready(l);
    return 0;
  }
  CHECK_RETURN(up::check_directory(l, now()));
  CHECK_RETURN(check_stores(l));
  CHECK_RETURN(check_families(l));
  fs::remove(l.state_file()); // of a cluster that has ended: its pids mean nothing
  if (o.detach)
    return detach(common, l, wanted.ready_within);
  return supervise(common, l, wanted.ready_within, true);
}

result<int> run_down(const common_options& common) {
  auto asked = up::ask_control(common.data_dir + "/up.sock", {{"do", "down"}}, 5s);
  if (!asked && asked.error().reason == reason::unavailable) {
    std::cout << "no cluster runs in " << common.data_dir << std::endl;
    return 0;
  }
  if (!asked)
    return std::move(asked).error();
  auto pid = asked->value("pid", 0);
  // Not by its pid, which stays until whoever inherited the process has reaped it.
  pollfd end{
    .fd = static_cast<int>(syscall(SYS_pidfd_open, pid, 0)), .events = POLLIN, .revents = 0};
  if (end.fd < 0)
    return errno == ESRCH ? result<int>{0} : system_failure("wait for `troupe up` to end", errno);
  auto ended = poll(&end, 1, 30s / 1ms) > 0;
  close(end.fd);
  if (!ended)
    return failure{.reason = reason::timeout,
                   .message =
                     "`troupe up` (pid " + std::to_string(pid) + ") has not ended after 30 s"};
  return 0;
}

} // namespace

result<up::layout> up_layout(const common_options& common, const up_options& o) {
  OR_RETURN(auto wanted, settings_of(common, o));
  return layout_of(wanted);
}

command up_command(options& line) {
  auto o = std::make_shared<up_options>();
  line.add("--masters", o->masters, "how many masters (1, 3 or 5; default 3)");
  line.add("--nodes", o->nodes, "how many nodes (default 2)").tell(o->nodes_given);
  line.add("--runtime", o->runtime, "containerd or simulated").one_of({"containerd", "simulated"});
  line.add("--addons", o->addons, "add-ons, separated by commas");
  take_settings<settings::up>(line, o->set);
  line.add("--detach", o->detach, "go to the background once all masters and nodes are ready");
  return [o](const common_options& common) { return run_up(common, *o); };
}

command down_command(options&) { return run_down; }

} // namespace troupe::program
