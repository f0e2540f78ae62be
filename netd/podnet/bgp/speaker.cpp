#include "netd/podnet/bgp/speaker.hpp"

#include "netd/host/table.hpp"
#include "netd/podnet/bgp/keeper.hpp"

#include <algorithm>
#include <cerrno>
#include <condition_variable>
#include <csignal>
#include <filesystem>
#include <mutex>
#include <poll.h>
#include <sys/eventfd.h>
#include <thread>

namespace troupe::netd {
namespace {

class bird_speaker final : public bgp_speaker {
public:
  bird_speaker(bgp_options options, bgp_site site, bgp_password password, apart::owned_fd bell)
      : options_(std::move(options))
      , site_(std::move(site))
      , password_(std::move(password))
      , bell_(std::move(bell))
      , nodes_(site_.pod_ranges) {}

  result<void> apply(const carried_changes& changes) override {
    const std::lock_guard call{calls_};
    const std::lock_guard guard{lock_};
    const bool begins = changes.whole && !thread_.joinable();
    if (nodes_.apply(changes) || begins) {
      changed_ = true;
      eventfd_write(bell_.get(), 1);
    }
    if (begins)
      thread_ = std::jthread{[this](const std::stop_token& stop) { run(stop); }};
    return {};
  }

  checkup::findings look() override {
    const std::lock_guard guard{lock_};
    auto out = found_;
    std::erase_if(found_, [](const auto& f) { return f.is == checkup::severity::repaired; });
    return out;
  }

  result<void> remove() override {
    const std::lock_guard call{calls_};
    thread_ = {};
    {
      const std::lock_guard guard{lock_};
      found_.clear();
    }
    return remove_bgp(options_.folder);
  }

  result<std::set<std::string>> learned() override { return host::table_destinations(bgp_table); }

private:
  std::optional<roster> take_nodes() {
    const std::lock_guard guard{lock_};
    eventfd_t rung = 0;
    eventfd_read(bell_.get(), &rung);
    return std::exchange(changed_, false) ? std::optional{nodes_} : std::nullopt;
  }

  /// Repairs stay until `look` has taken them.
  void publish(checkup::findings now) {
    const std::lock_guard guard{lock_};
    for (auto& f : found_)
      if (f.is == checkup::severity::repaired && std::ranges::count(now, f) == 0)
        now.push_back(std::move(f));
    found_ = std::move(now);
  }

  void run(const std::stop_token& stop) {
    pthread_setname_np(pthread_self(), "bgp");
    const std::stop_callback wake{stop, [this] { eventfd_write(bell_.get(), 1); }};
    bird_keeper keeper{options_, site_, password_};
    std::condition_variable_any pause;
    while (!stop.stop_requested()) {
      publish(keeper.round(take_nodes(), stop));
      {
        std::unique_lock held{lock_};
        if (pause.wait_for(held, stop, options_.gather, [&] { return stop.stop_requested(); }))
          return;
      }
      std::array<pollfd, 2> watched{{{bell_.get(), POLLIN, 0}, {keeper.ended(), POLLIN, 0}}};
      const auto left = std::chrono::ceil<std::chrono::milliseconds>(
        std::max(options_.period - options_.gather, duration{}));
      poll(watched.data(), watched.size(), static_cast<int>(left.count()));
    }
  }

  const bgp_options options_;
  const bgp_site site_;
  const bgp_password password_;
  const apart::owned_fd bell_; // wakes the thread

  std::mutex lock_; // of all up to the empty line
  roster nodes_;
  bool changed_ = false;
  checkup::findings found_;

  std::mutex calls_;
  std::jthread thread_; // the last member: it ends first
};

} // namespace

result<std::shared_ptr<bgp_speaker>> make_bgp_speaker(bgp_options options) {
  OR_RETURN(auto site, read_bgp_site(options));
  OR_RETURN(auto password, read_password_file(options.password_file));
  CHECK_RETURN(check_bird(options.program));
  if (bird{options.folder}.find().empty())
    CHECK_RETURN(check_bgp_port(site.port, site.pod_ranges));
  apart::owned_fd bell{eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)};
  if (!bell)
    return system_failure("start podNetwork bgp", errno);
  return std::shared_ptr<bgp_speaker>{std::make_shared<bird_speaker>(
    std::move(options), std::move(site), std::move(password), std::move(bell))};
}

result<void> remove_bgp(const std::string& folder) {
  CHECK_RETURN(bird{folder}.end(SIGTERM));
  CHECK_RETURN(host::remove_table(bgp_table));
  std::error_code error;
  for (const auto* file : {"/bird.conf", "/bird.conf.next", "/bird.ctl", ""})
    if (!folder.empty() && !std::filesystem::remove(folder + file, error) && error
        && error != std::errc::directory_not_empty)
      return system_failure("remove " + folder + file, error.value());
  return {};
}

} // namespace troupe::netd
