#include "tests/simulation/chaos/trial.hpp"

#include "actors/chaos/observers/all.hpp"
#include "actors/chaos/report/report.hpp"
#include "tests/simulation/chaos/agents.hpp"
#include "tests/simulation/chaos/api_door.hpp"
#include "tests/simulation/chaos/planted.hpp"
#include "tests/simulation/checks.hpp"

#include <iostream>

namespace troupe::sim {
namespace {

constexpr duration look_inside_every = 250ms;
constexpr duration up_within = 30s;
constexpr duration ends_within = 2h; // beyond the time of its faults

class simulated_world final : public chaos::world {
public:
  simulated_world(cluster& c, nodes& n) : c_(c), door_(c), agents_(c, n) {}

  instant now() override { return last_ = std::max(last_ + 1ns, c_.world.now()); }
  void after(duration delay, std::function<void()> work) override {
    c_.world.after(std::max<duration>(delay, 0ns), std::move(work));
  }
  std::vector<std::string> masters() const override {
    std::vector<std::string> out;
    for (const auto& m : c_.members)
      out.push_back(m.name);
    return out;
  }
  void ask(chaos::call what, chaos::then<chaos::answer> done) override {
    door_.ask(std::move(what), std::move(done));
  }
  std::shared_ptr<void> watch(chaos::call what, std::function<void(std::string_view)> line,
                              chaos::then<void> ended) override {
    return door_.watch(std::move(what), std::move(line), std::move(ended));
  }
  void survey(bool with_actors, chaos::then<chaos::picture> done) override {
    through_any(done, [=, this](std::size_t master) { agents_.survey(master, with_actors, done); });
  }
  void strike(const chaos::fault& what, chaos::then<void> done) override {
    through_any(done, [=, this](std::size_t master) {
      auto valid = chaos::check(what);
      valid ? agents_.strike(master, what, done) : done(valid);
    });
  }
  void heal(chaos::then<void> done) override {
    through_any(done, [=, this](std::size_t master) { agents_.heal(master, done); });
  }
  void probe(const std::string&, duration, chaos::then<int> done) override {
    after(0ns, [done] {
      done(
        failure{.reason = reason::method_not_allowed, .message = "simulated pods have no network"});
    });
  }

private:
  template <class T>
  void through_any(const chaos::then<T>& done, const std::function<void(std::size_t)>& work) {
    after(door_.latency(), [=, this] {
      auto master = door_.any_master();
      master ? work(*master)
             : done(failure{.reason = reason::unavailable, .message = "no master is up"});
    });
  }

  cluster& c_;
  api_door door_;
  agents agents_;
  instant last_{};
};

/// Sound machines, as a scenario expects them; what the store tunes is the seed's.
options machines_for(const trial& t) {
  auto o = draw(t.with.seed, bug::none);
  o.masters = std::max(3U, t.scenario.least_masters);
  o.nodes = t.scenario.least_nodes == 0 ? 1 : t.scenario.least_nodes + 1;
  o.master_names = "master-";
  o.node_names = "node-";
  o.network.most_delay = std::min<duration>(o.network.most_delay, 2ms);
  o.disk.most = std::min<duration>(o.disk.most, 10ms);
  o.compact_after = 5min;
  o.batch_bytes = o.chunk_bytes = 1U << 20;
  o.segment_bytes *= 16;
  o.flush_entries *= 10;
  o.keep_entries *= 10;
  return o;
}

/// The simulation's own checks beside Raft's laws: one history, and one pod of a name.
class inner_checks {
public:
  inner_checks(cluster& c, nodes& n, std::string show)
      : c_(c), n_(n), past_(c), show_(std::move(show)) {
    look();
  }
  bool all_nodes_are_known() const { return registered_.size() == n_.size(); }

private:
  void look() {
    past_.look();
    n_.check_identities();
    const auto& all = past_.events();
    for (auto it = all.upper_bound(seen_); it != all.end(); ++it) {
      seen_ = it->first;
      const auto& [key, value] = it->second;
      if (key.find("/nodes/") != std::string::npos)
        registered_.insert(key);
      if (!show_.empty() && key.find(show_) != std::string::npos)
        std::cout << api::format_micro_time(c_.world.now()) << " " << to_string(seen_) << " " << key
                  << " " << value.value_or("is gone") << "\n";
    }
    c_.world.after(look_inside_every, [this] { look(); });
  }

  cluster& c_;
  nodes& n_;
  chronicle past_;
  std::string show_;
  revision seen_{};
  std::set<std::string> registered_;
};

} // namespace

trial_result run_trial(trial what) {
  trial_result out;
  auto bug = what.bug != nullptr ? *what.bug : planted_bug{};
  cluster c{machines_for(what), out.inside, whole_program({}, bug.masters)};
  c.scopes->quiet = true;
  c.scopes->beat_least_ms = c.scopes->beat_most_ms = 60'000;
  nodes hollow{c, c.with.nodes, bug.nodes};
  inner_checks checks{c, hollow, what.show};
  const auto began = c.world.now();
  if (!c.world.run_until([&] { return checks.all_nodes_are_known(); }, up_within))
    out.inside.violation("the cluster does not come up");

  simulated_world world{c, hollow};
  std::unique_ptr<chaos::run> run;
  bool ended = false;
  what.with.observe = chaos::all_observers;
  if (what.verbose)
    what.with.on_event = [&run](const chaos::event& e) {
      std::cout << chaos::progress_line(run->so_far(), e) << std::endl;
    };
  run = chaos::start_run(world, what.scenario, what.with, [&](const auto&) { ended = true; });
  if (!c.world.run_until([&] { return ended; }, what.scenario.lasts + ends_within))
    out.inside.violation("the run does not end");
  out.seen = run->so_far();
  out.inside.hash = c.world.hash();
  out.inside.count["messages"] = c.world.handled();
  out.inside.virtual_seconds = std::chrono::duration<double>(c.world.now() - began).count();
  return out;
}

} // namespace troupe::sim
