#include "tests/simulation/chaos/bodies.hpp"

#include <algorithm>

namespace troupe::sim {
namespace {

using chaos::fault_kind;

constexpr duration containerd_returns = 1s;

/// Whether it is between the two, in that direction.
bool lies_on(const chaos::fault& f, const std::string& from, const std::string& to) {
  auto is_peer = [&](const auto& name) {
    return f.peers.empty() || std::ranges::count(f.peers, name) > 0;
  };
  return (f.process == from && f.ways != chaos::direction::in && is_peer(to))
         || (f.process == to && f.ways != chaos::direction::out && is_peer(from));
}

bool cuts(const chaos::fault& f) {
  return f.kind == fault_kind::cut_link || f.kind == fault_kind::power_off;
}

} // namespace

class bodies::body final : public chaos::body {
public:
  body(std::weak_ptr<bodies> among, victim of) : among_(std::move(among)), of_(std::move(of)) {}

  std::string_view why_not(fault_kind kind) const override {
    auto others = of_.master ? chaos::target::node : chaos::target::master;
    return chaos::facts_of(kind).strikes == others ? "it has another role" : "";
  }
  void measure(chaos::seen_process& into) const override { into.life = of_.life; }
  void keep(const std::vector<chaos::fault>& all) override {
    if (auto still = among_.lock())
      still->keep(of_, all);
  }
  void deal(const chaos::fault& f) override {
    if (auto still = among_.lock()) // not within a handler of the process that is struck
      still->c_.world.after(0ns, [among = still.get(), of = of_, f] { among->deal(of, f); });
  }

private:
  std::weak_ptr<bodies> among_;
  victim of_;
};

std::vector<victim> bodies::everybody() const {
  std::vector<victim> out;
  for (std::size_t i = 0; i < c_.members.size(); ++i) {
    const auto& m = c_.members[i];
    out.push_back({m.name, true, i, m.lives, m.now ? m.now->process : nullptr});
  }
  for (std::size_t i = 0; i < n_.size(); ++i)
    out.push_back({n_.name(i), false, i, n_.lives(i), n_.up(i) ? n_.now(i)->process : nullptr});
  return out;
}

std::shared_ptr<chaos::body> bodies::body_of(const victim& v) {
  return std::make_shared<body>(weak_from_this(), v);
}

bool bodies::in_touch(const std::string& one, const std::string& other) const {
  return one == other || std::ranges::none_of(faults_, [&](const in_force& f) {
           return cuts(f.what) && (lies_on(f.what, one, other) || lies_on(f.what, other, one));
         });
}

void bodies::keep(const victim& v, const std::vector<chaos::fault>& all) {
  std::erase_if(faults_, [&](const in_force& f) { return f.in == v.process; });
  for (const auto& f : all) {
    faults_.push_back({f, v.process});
    if (f.kind == fault_kind::kill_actor && chaos::disables(f))
      (v.master ? c_.members[v.at].now->doomed : n_.now(v.at)->doomed) = true;
  }
  enforce();
}

void bodies::deal(const victim& v, const chaos::fault& f) {
  if (!v.process->alive())
    return;
  switch (f.kind) {
  case fault_kind::kill_process: return end_process(v, f.lasts);
  case fault_kind::freeze_process: return freeze(v, f.lasts);
  case fault_kind::fail_sync: return c_.fail_sync(v.at);
  case fault_kind::kill_containerd: return outlast(f, containerd_returns);
  case fault_kind::power_off:
    end_process(v, f.lasts);
    n_.runtime(v.at).lose_power();
    return outlast(f, f.lasts);
  default: return;
  }
}

void bodies::outlast(const chaos::fault& f, duration span) {
  faults_.push_back({f, nullptr});
  enforce();
  c_.world.after(span, [this, f] {
    faults_.erase(
      std::ranges::find_if(faults_, [&](const in_force& one) { return !one.in && one.what == f; }));
    enforce();
  });
}

/// Worse than SIGKILL half of the times: a master also loses what it had not synced.
void bodies::end_process(const victim& v, duration down) {
  down += std::chrono::milliseconds{random_.between(100, 1000)}; // until it is started again
  if (v.master)
    c_.crash(v.at, random_.chance(1, 2) ? crash_kind::power : crash_kind::kill, down);
  else
    n_.kill(v.at, down);
}

void bodies::freeze(const victim& v, duration span) {
  c_.world.pause(v.process);
  c_.network.hold(v.name);
  c_.world.after(span, [this, v] {
    if (!v.process->alive())
      return;
    c_.network.release(v.name);
    c_.world.resume(v.process);
  });
}

void bodies::enforce() {
  const auto all = everybody();
  for (const auto& v : all) {
    enforce_on(v);
    for (const auto& other : all)
      enforce_between(v.name, other.name);
  }
}

void bodies::enforce_on(const victim& v) {
  using enum fault_kind;
  std::map<fault_kind, duration> has; // with the sum of their `by`
  for (const auto& f : faults_)
    if (f.what.process == v.name)
      has[f.what.kind] += f.what.by;
  if (v.process)
    c_.world.skew(v.process, has[jump_clock]);
  if (!v.master) {
    n_.runtime(v.at).set_away(has.contains(kill_containerd) || has.contains(power_off));
    n_.runtime(v.at).set_frozen(has.contains(freeze_containerd));
    return;
  }
  auto& m = c_.members[v.at];
  m.disk->set_full(has.contains(fill_disk));
  m.disk->set_free(has.contains(fill_disk) ? 0 : ~std::uint64_t{0});
  if (m.now)
    m.now->writer->slow(has[slow_disk]);
}

void bodies::enforce_between(const std::string& from, const std::string& to) {
  bool cut = false;
  duration slower{};
  unsigned lost = 0;
  for (const auto& [f, in] : faults_) {
    if (!lies_on(f, from, to))
      continue;
    cut |= cuts(f);
    slower += f.kind == fault_kind::slow_link ? f.by : 0s;
    lost = std::max<unsigned>(lost, f.kind == fault_kind::lossy_link ? f.percent : 0);
  }
  cut ? c_.network.cut(from, to) : c_.network.heal(from, to);
  c_.network.slow(from, to, slower);
  c_.network.lose(from, to, lost);
}

} // namespace troupe::sim
