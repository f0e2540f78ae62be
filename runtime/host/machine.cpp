#include "runtime/host/machine.hpp"

#include "config/base/architecture.hpp"
#include "runtime/host/cgroup.hpp"
#include "runtime/host/files.hpp"
#include "runtime/host/resolv.hpp"
#include "runtime/host/stocks.hpp"
#include "runtime/host/volumes.hpp"

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <sched.h>
#include <sstream>
#include <sys/utsname.h>
#include <unistd.h>

namespace troupe::runtime {

namespace {

namespace fs = std::filesystem;

result<void> check_path(const path_to_check& what) {
  std::error_code error;
  auto found = fs::status(what.path, error);
  auto wrong = [&](const char* expected) {
    return failure{.reason = reason::invalid,
                   .message = "hostPath type check failed: " + what.path + " is not " + expected};
  };
  if (what.type == "DirectoryOrCreate" && !fs::exists(found))
    return make_directory({what.path});
  if (what.type == "FileOrCreate" && !fs::exists(found))
    return write_file({what.path, {}});
  if (what.type.starts_with("Directory") && !fs::is_directory(found))
    return wrong("a directory");
  if (what.type.starts_with("File") && !fs::is_regular_file(found))
    return wrong("a file");
  if (what.type == "Socket" && !fs::is_socket(found))
    return wrong("a socket");
  if (what.type == "CharDevice" && !fs::is_character_file(found))
    return wrong("a character device");
  if (what.type == "BlockDevice" && !fs::is_block_file(found))
    return wrong("a block device");
  if (what.type.empty() && !fs::exists(found))
    return make_directory({what.path}); // as container runtimes do
  return {};
}

std::string first_line(const char* path) {
  std::ifstream in(path);
  std::string line;
  std::getline(in, line);
  return line;
}

std::uint64_t memory_line(const std::string& text, const std::string& key) {
  auto at = text.find(key + ":");
  return at == std::string::npos
           ? 0
           : std::strtoull(text.c_str() + at + key.size() + 1, nullptr, 10) * 1024;
}

std::string os_name() {
  std::ifstream in("/etc/os-release");
  for (std::string line; std::getline(in, line);)
    if (line.starts_with("PRETTY_NAME=")) {
      line.erase(0, 12);
      std::erase(line, '"');
      return line;
    }
  return "Linux";
}

result<void> remove_logs(const nameless_logs& of) {
  if (of.root.empty())
    return {};
  std::error_code none;
  for (const auto& link :
       fs::directory_iterator(fs::path(of.root).parent_path() / "containers", none))
    if (fs::read_symlink(link, none).string().find("_" + of.uid + "/") != std::string::npos)
      fs::remove(link, none);
  for (const auto& logs : fs::directory_iterator(of.root, none))
    if (logs.path().string().ends_with("_" + of.uid))
      return remove_directory(logs.path());
  return {};
}

class real_host final : public host {
public:
  real_host(std::string data_dir, std::string resolv_conf, pods_place pods)
      : data_dir_(std::move(data_dir))
      , resolv_conf_(std::move(resolv_conf))
      , pods_(std::move(pods)) {
    hold_pods(); // those that ran on while the node was away
  }

  result<void> check(const net_check& what) override { return check_network(what); }

  result<void> prepare(const preparation& what) override {
    for (const auto& p : what.paths)
      CHECK_RETURN(check_path(p));
    for (const auto& d : what.directories)
      CHECK_RETURN(make_directory(d));
    for (const auto& c : what.contents)
      CHECK_RETURN(show(c));
    for (const auto& f : what.files)
      CHECK_RETURN(write_file(f));
    for (const auto& one : what.subpaths)
      CHECK_RETURN(mount_subpath(one));
    for (const auto& group : what.groups)
      CHECK_RETURN(limit_cgroup(group));
    if (!what.groups.empty() && !held_)
      held_ = hold_pods(); // the runtime makes their group with the first sandbox
    return {};
  }

  result<void> clean(const remains& what) override {
    // A group that will not go is no reason to keep secrets mounted.
    result<void> out;
    for (const auto& cgroup : what.cgroups)
      if (auto gone = runtime::remove_cgroup(cgroup); !gone) {
        kill_cgroup(cgroup); // what a killed runtime was just starting
        out = gone;
      }
    for (const auto& group : what.groups)
      CHECK_RETURN(limit_cgroup(group));
    CHECK_RETURN(remove_logs(what.logs));
    for (const auto& directory : what.directories)
      CHECK_RETURN(remove_directory(directory));
    return out;
  }

  std::vector<std::string> pods_in(const std::string& directory) override {
    std::vector<std::string> out;
    std::error_code none;
    for (const auto& entry : fs::directory_iterator(directory, none))
      if (auto name = entry.path().filename().string(); // not lost+found
          name.find_first_not_of("0123456789abcdef-") == std::string::npos)
        out.push_back(name);
    return out;
  }

  result<machine_facts> facts() override {
    machine_facts out;
    utsname name{};
    uname(&name);
    out.hostname = name.nodename;
    out.kernel = name.release;
    out.architecture = architecture;
    cpu_set_t cpus;
    CPU_ZERO(&cpus);
    if (sched_getaffinity(0, sizeof cpus, &cpus) == 0)
      out.cpus = static_cast<std::uint32_t>(CPU_COUNT(&cpus));
    auto memory = text_of("/proc/meminfo");
    out.memory_bytes = memory_line(memory, "MemTotal");
    out.memory_available = memory_line(memory, "MemAvailable");
    out.swap = memory_line(memory, "SwapTotal") > 0;
    // Of the module br_netfilter: without it, or switched off, they do not.
    out.bridges_filtered = first_line("/proc/sys/net/bridge/bridge-nf-call-iptables") == "1";
    take_stock(data_dir_, pods_.images, out);
    out.pods_memory = pods_.memory ? pods_.memory() : 0;
    out.os_image = os_name();
    out.machine_id = first_line("/etc/machine-id");
    out.system_uuid = first_line("/sys/class/dmi/id/product_uuid");
    if (out.system_uuid.empty())
      out.system_uuid = out.machine_id;
    out.boot_id = first_line("/proc/sys/kernel/random/boot_id");
    out.dns = read_resolv(resolv_conf_);
    return out;
  }

  result<std::vector<stream::rotated_log>> rotate_logs(const std::string& root,
                                                       const std::vector<stream::writer>& running,
                                                       const stream::log_limits& limits) override {
    return stream::rotate_logs(root, running, limits);
  }
  result<void> restore_log(const stream::rotated_log& log) override {
    stream::restore_log(log);
    return {};
  }
  result<void> link_log(const std::string& root, const std::string& path,
                        const std::string& name) override {
    stream::link_log(root, path, name);
    return {};
  }
  result<void> remove_log(const std::string& root, const std::string& path,
                          const std::string& name) override {
    stream::remove_log(root, path, name);
    return {};
  }
  result<std::string> last_words(const std::string& message, const std::string& log) override {
    return stream::last_words(message, log);
  }
  result<std::optional<std::string>> read(const file_to_read& what) override {
    OR_RETURN(auto bytes, read_below(what));
    return std::optional{std::move(bytes)};
  }

private:
  /// The kernel may refuse while they use more: eviction sees to that.
  bool hold_pods() const {
    auto done = pods_.group.path.empty() ? result<void>{} : limit_cgroup(pods_.group);
    if (!done)
      std::cerr << "troupe: keep back what is reserved: " + done.error().message + "\n";
    return done.has_value() && pods_.memory && pods_.memory() > 0;
  }

  std::string data_dir_;
  std::string resolv_conf_;
  pods_place pods_;
  std::atomic<bool> held_ = false;
};

class simulated_host final : public host {
public:
  explicit simulated_host(machine_facts facts) : facts_(std::move(facts)) {}
  result<void> check(const net_check&) override { return {}; }
  result<void> prepare(const preparation&) override { return {}; }
  result<void> clean(const remains&) override { return {}; }
  result<machine_facts> facts() override { return facts_; }
  result<std::vector<stream::rotated_log>> rotate_logs(const std::string&,
                                                       const std::vector<stream::writer>&,
                                                       const stream::log_limits&) override {
    return std::vector<stream::rotated_log>();
  }
  result<void> restore_log(const stream::rotated_log&) override { return {}; }
  result<void> link_log(const std::string&, const std::string&, const std::string&) override {
    return {};
  }
  result<void> remove_log(const std::string&, const std::string&, const std::string&) override {
    return {};
  }
  result<std::string> last_words(const std::string&, const std::string&) override {
    return std::string();
  }

private:
  machine_facts facts_;
};

} // namespace

std::shared_ptr<host> make_host(std::string data_dir, std::string resolv_conf, pods_place pods) {
  return std::make_shared<real_host>(std::move(data_dir), std::move(resolv_conf), std::move(pods));
}

std::shared_ptr<host> make_simulated_host(machine_facts facts) {
  return std::make_shared<simulated_host>(std::move(facts));
}

} // namespace troupe::runtime
