#include "runtime/containerd/server.hpp"

#include "runtime/containerd/damage.hpp"
#include "runtime/containerd/strays.hpp"
#include "runtime/host/cni_folder.hpp"
#include "runtime/host/files.hpp"
#include "runtime/host/process.hpp"

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <mutex>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <thread>
#include <unistd.h>

namespace troupe::containerd {

namespace {

namespace fs = std::filesystem;

constexpr auto first_wait = 100ms;
constexpr auto longest_wait = 10s;
constexpr auto steady = 30s; // a run of that length starts the waits anew
constexpr int stray_look_ms = 10'000;
constexpr auto import_limit = 1min;
constexpr std::uintmax_t log_limit = 10U << 20;

bool answers(const std::string& socket_path) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (socket_path.size() >= sizeof address.sun_path)
    return false;
  std::memcpy(address.sun_path, socket_path.c_str(), socket_path.size() + 1);
  auto fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0)
    return false;
  auto ok = connect(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
  close(fd);
  return ok;
}

class supervised final : public server {
public:
  explicit supervised(options with, observer watch)
      : with_(std::move(with))
      , socket_(with_.socket())
      , watch_(std::move(watch))
      , stop_(eventfd(0, EFD_CLOEXEC)) {}

  ~supervised() override {
    std::uint64_t one = 1;
    (void)!write(stop_, &one, sizeof one);
    if (thread_.joinable())
      thread_.join();
    close(stop_);
  }

  result<void> begin() {
    CHECK_RETURN(prepare());
    thread_ = std::thread([this] { supervise(); });
    return {};
  }

  const std::string& socket() const override { return socket_; }

  result<void> await_ready(duration limit) override {
    auto end = std::chrono::steady_clock::now() + limit;
    while (!answers(socket_)) {
      if (std::chrono::steady_clock::now() > end || stopping(5ms))
        return failure{reason::timeout,
                       "containerd did not open " + socket_ + " in time; its log is " + log_path()};
    }
    return {};
  }

  result<void> import_file(const std::string& archive) override {
    return runtime::run(
      {"ctr", "--address", socket_, "--namespace", "k8s.io", "images", "import", archive},
      import_limit);
  }

  result<void> import_bytes(std::string_view archive) override {
    auto path = with_.state + "/import-" + std::to_string(++imports_) + ".tar";
    {
      std::ofstream out(path, std::ios::binary);
      out.write(archive.data(), static_cast<std::streamsize>(archive.size()));
      if (!out.flush())
        return failure{reason::internal, "write " + path + ": no room"};
    }
    auto done = import_file(path);
    std::error_code ignored;
    fs::remove(path, ignored);
    return done;
  }

  checkup::findings take_findings() override {
    const std::lock_guard guard{lock_};
    auto out = std::exchange(repairs_, {});
    out.insert(out.end(), trouble_.begin(), trouble_.end());
    return out;
  }

private:
  std::string config_path() const { return with_.root + "/config.toml"; }
  std::string log_path() const { return with_.root + "/containerd.log"; }

  result<void> prepare() const {
    if (socket_.size() > 100)
      return failure{reason::invalid, "the containerd state directory " + with_.state
                                        + " is too long a path for sockets"};
    std::error_code error;
    for (const auto& path : {with_.root, with_.state, with_.cni_conf}) {
      fs::create_directories(path, error);
      if (error)
        return failure{reason::internal, "make " + path + ": " + error.message()};
    }
    const auto text =
      config_text(with_, runtime::examine_machine(), runtime::cni_folder(with_.cni_bin));
    if (runtime::text_of(config_path()) == text) // a full disk must not keep the node from starting
      return {};
    std::ofstream out(config_path());
    if (!(out << text).flush())
      return failure{reason::internal, "write " + config_path() + ": no room"};
    return {};
  }

  void supervise() {
    auto wait = duration(first_wait);
    while (true) {
      auto began = std::chrono::steady_clock::now();
      tend_store();
      auto end = run_once();
      if (!end)
        return;
      if (std::chrono::steady_clock::now() - began > steady)
        wait = first_wait;
      note_end(*end);
      watch_.died(*end, wait);
      if (stopping(wait))
        return;
      wait = std::min<duration>(wait * 2, longest_wait);
    }
  }

  /// The beginning of what the last process has written.
  std::string output() const {
    std::string out(1U << 20, '\0');
    std::ifstream file{log_path(), std::ios::binary};
    file.seekg(static_cast<std::streamoff>(log_start_)).read(out.data(), std::ssize(out));
    out.resize(static_cast<std::size_t>(file.gcount()));
    return out;
  }

  void report(checkup::findings now) {
    const std::lock_guard guard{lock_};
    trouble_ = std::move(now);
  }

  /// One death may be a kill, or a bug that does not come again.
  void note_end(const std::string& how) {
    const auto said = output();
    const auto complaint = complaint_in(said);
    blames_ = blames_databases(said) ? blames_ + 1 : 0;
    failures_ = complaint.empty() && how.find("exit code") == std::string::npos ? 0 : failures_ + 1;
    if (failures_ >= 2 && !damaged_)
      report({{checkup::severity::degraded, "RuntimeDown",
               "containerd fails at each start: " + (complaint.empty() ? how : complaint),
               "see " + log_path() + " and `troupe preflight node`"}});
  }

  void tend_store() {
    auto damage = visible_damage(with_);
    if (damage.empty() && blames_ >= 2)
      damage = "containerd crashes on its database in " + with_.root;
    damaged_ = !damage.empty();
    if (!damaged_)
      return;
    if (!estate_of(with_).bundles.empty())
      return report({{checkup::severity::degraded, "RuntimeStoreDamaged", damage,
                      "run `troupe stop --pods` and `troupe start`, or reboot: the node replaces "
                      "the store when no container runs"}});
    if (auto done = set_store_aside(with_); !done)
      return report({{checkup::severity::degraded, "RuntimeStoreDamaged",
                      damage + "; " + done.error().message, "see `dmesg` for errors of its disk"}});
    blames_ = failures_ = 0;
    damaged_ = false;
    const std::lock_guard guard{lock_};
    trouble_.clear();
    repairs_ = {{checkup::severity::repaired, "RuntimeStoreRebuilt", damage,
                 "containerd has started without images: pods pull theirs again; repeat `troupe "
                 "image` for others. The old store is in "
                   + with_.root + "/damaged, which may be deleted"}};
  }

  /// How it ended; nothing when the server is to stop.
  std::optional<std::string> run_once() {
    std::error_code absent;
    if (fs::file_size(log_path(), absent) > log_limit && !absent)
      fs::rename(log_path(), log_path() + ".1", absent);
    const auto size = fs::file_size(log_path(), absent);
    log_start_ = absent ? 0 : size;
    auto left = estate_of(with_);
    auto child = runtime::process::start({with_.program, "--config", config_path()}, log_path());
    if (!child)
      return child.error().message;
    watch_.started(child->pid());
    pollfd events[] = {{child->pidfd(), POLLIN, 0}, {stop_, POLLIN, 0}};
    for (bool serves = false; poll(events, 2, stray_look_ms) <= 0;) {
      if (!serves && answers(socket_)) {
        // If its CRI plugin cannot load, it runs on without and never tries again.
        if (!complaint_in(output()).empty())
          return "containerd runs without CRI";
        serves = true;
        blames_ = failures_ = 0;
        if (!damaged_)
          report({});
      }
      settle(with_, std::exchange(left, {}));
      end_strays(with_);
    }
    if (auto status = child->wait(0ns))
      return "containerd ended with " + runtime::describe_end(*status);
    child->signal(SIGTERM);
    child->wait(5s);
    return std::nullopt;
  }

  bool stopping(duration wait) {
    pollfd stop{stop_, POLLIN, 0};
    auto limit = std::chrono::ceil<std::chrono::milliseconds>(wait).count();
    return poll(&stop, 1, static_cast<int>(limit)) > 0;
  }

  options with_;
  std::string socket_;
  observer watch_;
  int stop_;
  std::atomic<std::uint32_t> imports_{0};
  std::mutex lock_; // of the next two
  checkup::findings trouble_;
  checkup::findings repairs_;
  // The supervisor's own:
  std::uintmax_t log_start_ = 0; // bytes
  int failures_ = 0;             // of starts, in a row
  int blames_ = 0;               // likewise, on its databases
  bool damaged_ = false;
  std::thread thread_;
};

} // namespace

result<std::unique_ptr<server>> start(options with, observer watch) {
  auto out = std::make_unique<supervised>(std::move(with), std::move(watch));
  CHECK_RETURN(out->begin());
  return std::unique_ptr<server>(std::move(out));
}

} // namespace troupe::containerd
