#include "actors/main/process/link_trouble.hpp"

#include "config/base/ip_range.hpp"

#include <atomic>
#include <iostream>

namespace troupe::program {
namespace {

constexpr duration trouble_after = 3s;
constexpr duration trouble_lapses = 20s; // without another attempt: that master is gone
constexpr std::size_t most_causes = 16;

class watched_transport final : public kernel::link_transport, private kernel::link_listener {
public:
  watched_transport(std::unique_ptr<kernel::link_transport> real, std::shared_ptr<link_trouble> to)
      : to_(std::move(to)), real_(std::move(real)) {}

  result<void> start(kernel::link_listener& events,
                     const std::optional<kernel::endpoint>& at) override {
    events_ = &events;
    return real_->start(*this, at);
  }
  bool one_thread() const override { return real_->one_thread(); }
  void after(duration delay, std::function<void()> work) override {
    real_->after(delay, std::move(work));
  }
  std::optional<kernel::endpoint> listening() const override { return real_->listening(); }
  kernel::link_id connect(const kernel::endpoint& to, const kernel::identity& expected) override {
    const std::lock_guard guard{lock_};
    auto link = real_->connect(to, expected);
    links_[link] = {expected.name, to};
    return link;
  }
  sent send(kernel::link_id link, kernel::lane on, std::string&& frame) override {
    return real_->send(link, on, std::move(frame));
  }
  void consumed(kernel::link_id link, kernel::lane on, std::size_t bytes) override {
    real_->consumed(link, on, bytes);
  }
  void close(kernel::link_id link, const failure& why) override { real_->close(link, why); }
  void stop() override {
    stopping_ = true;
    real_->stop();
  }

private:
  struct to_master {
    std::string name;
    std::optional<kernel::endpoint> calling; // none: it is up
  };

  static void log(const std::string& line) {
    if (!line.empty())
      std::cerr << "troupe: " + line + "\n";
  }
  void on_up(kernel::link_id link, const kernel::identity& peer) override {
    if (peer.role == kernel::role::master) {
      const std::lock_guard guard{lock_};
      links_[link] = {peer.name, std::nullopt};
      log(to_->linked(peer.name));
    }
    events_->on_up(link, peer);
  }
  void on_frame(kernel::link_id link, kernel::lane on, std::string frame) override {
    events_->on_frame(link, on, std::move(frame));
  }
  void on_writable(kernel::link_id link, kernel::lane on) override {
    events_->on_writable(link, on);
  }
  void on_down(kernel::link_id link, const failure& why) override {
    std::unique_lock guard{lock_};
    const auto was = links_.extract(link);
    guard.unlock();
    if (was && !stopping_) {
      if (const auto& [name, calling] = was.mapped(); calling)
        log(to_->failed(name, *calling, why, std::chrono::steady_clock::now()));
      else
        to_->unlinked(name);
    }
    events_->on_down(link, why);
  }

  std::shared_ptr<link_trouble> to_;
  kernel::link_listener* events_ = nullptr;
  std::atomic<bool> stopping_{false};
  std::mutex lock_;
  std::map<kernel::link_id, to_master> links_;
  std::unique_ptr<kernel::link_transport> real_; // ends first: its thread uses all of the above
};

} // namespace

std::string link_trouble::failed(const std::string& master, const kernel::endpoint& at,
                                 const failure& why, moment now) {
  const std::lock_guard guard{lock_};
  if (linked_.contains(master))
    return {};
  auto& s = spells_.try_emplace(master, spell{now, now}).first->second;
  if (now - s.last > trouble_lapses)
    s = {now, now};
  s.last = now;
  const auto place = with_port(at.host, at.port);
  const bool of_certificate = why.message.find("certificate") != std::string::npos
                              || why.message.find("alert") != std::string::npos;
  s.refused = of_certificate || why.reason == reason::forbidden;
  auto found = "no link to the master " + master + " at " + place + ": " + why.message;
  const auto fix =
    of_certificate ? "compare the clocks of both machines, and see that both belong to this "
                     "cluster and have valid certificates"
    : s.refused
      ? "another machine has that address; correct that master's advertiseAddress"
      : "see that the master runs, has that address, and that no firewall blocks TCP to " + place;
  if (now - s.first < trouble_after || s.told.size() >= most_causes || !s.told.insert(found).second)
    return {};
  s.is = {.reason = s.refused ? "LinkRefused" : "MasterUnreachable", .found = found, .fix = fix};
  return found + "; " + fix;
}

std::string link_trouble::linked(const std::string& master) {
  const std::lock_guard guard{lock_};
  linked_.insert(master);
  const auto was = spells_.extract(master);
  return was && !was.mapped().told.empty() ? "the link to the master " + master + " is up" : "";
}

void link_trouble::unlinked(const std::string& master) {
  const std::lock_guard guard{lock_};
  if (auto found = linked_.find(master); found != linked_.end())
    linked_.erase(found);
}

checkup::findings link_trouble::findings(moment now) const {
  const std::lock_guard guard{lock_};
  checkup::findings out;
  for (const auto& [master, s] : spells_)
    if (!s.told.empty() && now - s.last <= trouble_lapses && (s.refused || linked_.empty()))
      out.push_back(s.is);
  return out;
}

std::unique_ptr<kernel::link_transport> watched(std::unique_ptr<kernel::link_transport> real,
                                                std::shared_ptr<link_trouble> to) {
  return std::make_unique<watched_transport>(std::move(real), std::move(to));
}

} // namespace troupe::program
