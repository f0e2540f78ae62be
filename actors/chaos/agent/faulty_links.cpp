#include "actors/chaos/agent/faulty_links.hpp"

#include "actors/chaos/agent/order.hpp"
#include "config/pki/key.hpp"

#include <algorithm>
#include <deque>
#include <map>
#include <tuple>
#include <unordered_map>

namespace troupe::chaos {
namespace {

using kernel::lane;
using kernel::link_id;
using steady = std::chrono::steady_clock;

constexpr duration first_retransmission = 200ms; // Linux's least
constexpr int most_retransmissions = 8;
constexpr duration release_every = 2ms;            // while frames wait
constexpr std::size_t most_bytes_held = 16U << 20; // of a lane, outwards; inwards its window counts

bool concerns(const fault& f, const std::string& peer, direction way) {
  return (f.ways == direction::both || f.ways == way)
         && (f.peers.empty() || std::ranges::find(f.peers, peer) != f.peers.end());
}

class faulty_transport final : public kernel::link_transport, public kernel::link_listener {
public:
  faulty_transport(std::unique_ptr<link_transport> real, std::shared_ptr<const link_faults> faults)
      : faults_(std::move(faults)), real_(std::move(real)) {}

  result<void> start(link_listener& events, const std::optional<kernel::endpoint>& at) override {
    events_ = &events;
    return real_->start(*this, at);
  }
  sent send(link_id link, lane on, std::string&& frame) override {
    auto taken = is_calm() ? std::nullopt : hold({link, on, direction::out}, frame);
    return taken ? *taken : real_->send(link, on, std::move(frame));
  }
  bool one_thread() const override { return true; }
  void after(duration delay, std::function<void()> work) override {
    real_->after(delay, std::move(work));
  }
  std::optional<kernel::endpoint> listening() const override { return real_->listening(); }
  link_id connect(const kernel::endpoint& to, const kernel::identity& expected) override {
    return real_->connect(to, expected);
  }
  void consumed(link_id link, lane on, std::size_t bytes) override {
    real_->consumed(link, on, bytes);
  }
  void close(link_id link, const failure& why) override { real_->close(link, why); }
  void stop() override { real_->stop(); }

private:
  using stream = std::tuple<link_id, lane, direction>;
  struct queue {
    std::deque<std::pair<steady::time_point, std::string>> frames; // each with when it is due
    std::size_t bytes = 0;
    bool told_full = false;
  };

  void on_up(link_id link, const kernel::identity& peer) override {
    {
      std::lock_guard lock{mutex_};
      peers_[link] = peer;
    }
    events_->on_up(link, peer);
  }
  void on_frame(link_id link, lane on, std::string frame) override {
    if (is_calm() || !hold({link, on, direction::in}, frame))
      events_->on_frame(link, on, std::move(frame));
  }
  void on_writable(link_id link, lane on) override { events_->on_writable(link, on); }
  void on_down(link_id link, const failure& why) override {
    {
      std::lock_guard lock{mutex_};
      peers_.erase(link);
      std::erase_if(held_, [link](const auto& one) { return std::get<0>(one.first) == link; });
    }
    events_->on_down(link, why);
  }

  bool is_calm() const { return !faults_->any() && !holds_.load(std::memory_order_acquire); }

  /// Nothing: the frame may pass now.
  std::optional<sent> hold(const stream& of, std::string& frame) {
    auto [link, on, way] = of;
    std::lock_guard lock{mutex_};
    auto peer = peers_.find(link);
    if (peer == peers_.end())
      return std::nullopt;
    auto delay = faults_->draw_delay(peer->second, way, random_);
    if (delay == 0s && !held_.contains(of) && !faults_->is_cut(peer->second, way))
      return std::nullopt;
    auto& q = held_[of];
    if (way == direction::out && q.bytes >= most_bytes_held) {
      q.told_full = true;
      return sent::full;
    }
    q.bytes += frame.size();
    q.frames.emplace_back(steady::now() + delay, std::move(frame));
    if (!holds_.exchange(true))
      real_->after(release_every, [this] { release(); });
    return sent::accepted;
  }

  /// On the transport's thread, so no frame comes in between. Calls the listener without the lock.
  void release() {
    std::vector<std::tuple<link_id, lane, std::string>> arrived;
    std::vector<std::pair<link_id, lane>> writable;
    std::unique_lock lock{mutex_};
    auto now = steady::now();
    for (auto& [of, q] : held_) {
      auto [link, on, way] = of;
      const auto& peer = peers_.at(link);
      if (faults_->is_cut(peer, way))
        continue;
      bool healed = !faults_->hinders(peer, way);
      for (; !q.frames.empty() && (healed || q.frames.front().first <= now); q.frames.pop_front()) {
        auto& frame = q.frames.front().second;
        auto size = frame.size();
        if (way == direction::in)
          arrived.emplace_back(link, on, std::move(frame));
        else if (real_->send(link, on, std::move(frame)) == sent::full)
          break;
        q.bytes -= size;
      }
      if (q.bytes <= most_bytes_held / 2 && std::exchange(q.told_full, false))
        writable.emplace_back(link, on);
    }
    std::erase_if(held_, [](const auto& one) { return one.second.frames.empty(); });
    holds_ = !held_.empty();
    if (!held_.empty())
      real_->after(release_every, [this] { release(); });
    lock.unlock();
    for (auto& [link, on, frame] : arrived)
      events_->on_frame(link, on, std::move(frame));
    for (auto [link, on] : writable)
      events_->on_writable(link, on);
  }

  std::shared_ptr<const link_faults> faults_;
  link_listener* events_ = nullptr;
  std::atomic<bool> holds_{false}; // release() is to come
  std::mutex mutex_;
  std::unordered_map<link_id, kernel::identity> peers_; // of the links that are up
  std::map<stream, queue> held_;
  random_source random_{pki::random_number()};
  std::unique_ptr<link_transport> real_; // ends first: its thread uses all of the above
};

} // namespace

void link_faults::keep(const std::vector<fault>& in_force) {
  std::lock_guard lock{mutex_};
  faults_.clear();
  std::ranges::copy_if(in_force, std::back_inserter(faults_), is_link_fault);
  any_ = !faults_.empty();
}

bool link_faults::is_cut(const kernel::identity& who, direction way) const {
  auto peer = kernel::process_name(who, is_master_);
  std::lock_guard lock{mutex_};
  return std::ranges::any_of(faults_, [&](const fault& f) {
    return f.kind == fault_kind::cut_link && concerns(f, peer, way);
  });
}

bool link_faults::reaches(const kernel::identity& peer) const {
  return !any() || (!is_cut(peer, direction::in) && !is_cut(peer, direction::out));
}

duration link_faults::draw_delay(const kernel::identity& who, direction way,
                                 random_source& random) const {
  auto peer = kernel::process_name(who, is_master_);
  std::lock_guard lock{mutex_};
  duration out{};
  for (const auto& f : faults_) {
    if (!concerns(f, peer, way))
      continue;
    out += f.by;
    for (int lost = 0; lost < most_retransmissions && random.chance(f.percent, 100); ++lost)
      out += first_retransmission * (1 << lost);
  }
  return out;
}

bool link_faults::hinders(const kernel::identity& who, direction way) const {
  auto peer = kernel::process_name(who, is_master_);
  std::lock_guard lock{mutex_};
  return std::ranges::any_of(faults_, [&](const fault& f) { return concerns(f, peer, way); });
}

std::unique_ptr<kernel::link_transport>
make_faulty_transport(std::unique_ptr<kernel::link_transport> real,
                      std::shared_ptr<const link_faults> faults) {
  invariant(real->one_thread(), "faults on links need a transport of one thread");
  return std::make_unique<faulty_transport>(std::move(real), std::move(faults));
}

} // namespace troupe::chaos
