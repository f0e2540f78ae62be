// The shell around the judges of objects: feeds them, weighs excuses, and gives the findings.
#include "actors/chaos/observers/all.hpp"
#include "actors/chaos/observers/objects/addresses.hpp"
#include "actors/chaos/observers/objects/applications.hpp"
#include "actors/chaos/observers/objects/bindings.hpp"
#include "actors/chaos/observers/objects/identities.hpp"
#include "actors/chaos/observers/objects/mirror.hpp"
#include "actors/chaos/observers/objects/rollouts.hpp"
#include "actors/chaos/observers/objects/runs.hpp"
#include "config/base/process_names.hpp"

#include <algorithm>
#include <deque>

namespace troupe::chaos::objects {
namespace {

/// A fault may be written down later than its effect is seen.
constexpr duration excuse_wait = 6s;
/// Its effect may be seen so much later than its end.
constexpr duration aftermath = 15s;
/// What is left over at the end gets this much more time to go.
constexpr duration last_chance = 20s;

class object_observer final : public observer {
public:
  explicit object_observer(stage& s)
      : stage_(s)
      , scope_{s.ns, s.application_ns()}
      , mirror_(s.world, settings())
      , applications_(s, mirror_.latest())
      , identities_(scope_)
      , runs_(scope_)
      , rollouts_(scope_) {}

  void prepare(then<void> done) override {
    mirror_.start([this, done = std::move(done)](const result<void>& listed) {
      if (!listed)
        return done(listed);
      note_what_is_wrong();
      applications_.create(done);
    });
  }

  std::string unrest() const override {
    if (auto why = mirror_.doubt(); !why.empty())
      return why;
    if (auto why = applications_.unrest(); !why.empty())
      return why;
    for (const auto& t : troubles(begun_ ? scope_ : namespaces{stage_.ns}, begun_))
      if (!wrong_before_.contains(t.uid))
        return t.text;
    const auto twice = addresses_.doubled();
    return twice.empty() ? "" : twice.front().text;
  }

  void begin() override {
    begun_ = true;
    note_what_is_wrong();
    applications_.begin();
  }

  /// A node's program, or its simulated runtime, may also end without a fault of this run.
  void see(const picture& now) override {
    for (const auto& p : now.processes) {
      if (p.master || !p.silent.empty())
        continue;
      node_life is{.process = p.name, .life = p.life};
      for (const auto& a : p.actors)
        is.deaths += a.path.find("/work") == std::string::npos ? a.restarts : 0;
      auto& was = lives_.try_emplace(member_of_process(p.name), is).first->second;
      is.started = is.life == was.life ? was.started : stage_.world.now();
      is.actor_died = is.deaths == was.deaths ? was.actor_died : stage_.world.now();
      was = is;
    }
    weigh(stage_.world.now() - excuse_wait);
  }

  void calm() override { applications_.calm(); }

  void judge(std::function<void()> done) override {
    applications_.stop();
    mirror_.catch_up([this, done = std::move(done)] {
      await_leftovers(leftovers(), stage_.world.now() + last_chance, done);
    });
  }

  void finish(std::function<void()> done) override {
    applications_.stop();
    judged_ = true;
    mirror_.stop();
    done();
  }

private:
  struct node_life {
    std::string process;
    std::uint64_t life = 0;
    std::uint64_t deaths = 0; // of its actors, the pods' workers apart
    instant started{};
    instant actor_died{};
  };
  using lasting = std::map<std::string, breach>; // by uid

  mirror_settings settings() {
    mirror_settings out{.kinds = {},
                        .namespaces = scope_,
                        .everywhere = {kind::pod, kind::service},
                        .on_step = [this](const step& s) { take(s); }};
    for (const auto& row : kind_rows())
      out.kinds.push_back(row.kind);
    return out;
  }

  void take(const step& s) {
    if (judged_)
      return;
    remarks said;
    bindings_.take(s, said);
    addresses_.take(s, said);
    runs_.take(s, said);
    rollouts_.take(s, said);
    identities_.take(s, said);
    for (const auto& c : s.changes) {
      const auto& o = c.last();
      collected_ += !c.after && !o.meta.owners.empty() && scope_.contains(o.meta.ns) ? 1 : 0;
      if (o.kind == kind::node && c.before && c.before->node().ready != o.node().ready)
        said.events.push_back(
          {.lane = lane::restart,
           .at = s.at,
           .text = o.meta.name + (o.node().ready ? " is Ready" : " is NotReady"),
           .actor = o.meta.name,
           .object = o.address()});
    }
    for (auto& e : said.events)
      stage_.journal.note(std::move(e));
    for (auto& b : said.breaches)
      if (b.unless.by == excuse::faults::none)
        report(b);
      else
        doubtful_.push_back(std::move(b));
  }

  void report(const breach& b) { stage_.journal.broke(b.invariant, b.at, b.sentence, b.object); }

  bool is_excused(const breach& b) const {
    const auto from = b.unless.since - aftermath;
    auto blows = stage_.journal.blows_between(from, b.at + excuse_wait);
    auto unless = b.unless;
    if (auto node = lives_.find(b.unless.node); node != lives_.end()) {
      unless.node = node->second.process;
      if (node->second.started >= from)
        blows.push_back({.what = {.kind = fault_kind::kill_process, .process = unless.node}});
      if (node->second.actor_died >= from)
        blows.push_back({.what = {.kind = fault_kind::kill_actor, .process = unless.node}});
    }
    return std::ranges::any_of(blows, [&](const blow& x) { return explains(x.what, unless); });
  }

  void weigh(instant up_to) {
    for (; !doubtful_.empty() && doubtful_.front().at <= up_to; doubtful_.pop_front())
      if (!is_excused(doubtful_.front()))
        report(doubtful_.front());
  }

  std::vector<trouble> troubles(const namespaces& of, bool with_nodes) const {
    auto out = with_nodes ? restless_nodes(mirror_.latest()) : std::vector<trouble>{};
    for (const auto& ns : of) {
      const census here{mirror_.latest(), ns};
      std::ranges::move(here.restless(), std::back_inserter(out));
      std::ranges::move(here.leftovers(stage_.world.now()), std::back_inserter(out));
    }
    return out;
  }

  /// Of the nodes and the application's namespace: it is not the run's doing.
  void note_what_is_wrong() {
    auto others = scope_;
    others.erase(stage_.ns);
    for (const auto& t : troubles(others, true))
      wrong_before_.insert(t.uid);
    for (const auto& ns : others)
      wrong_before_.merge(census{mirror_.latest(), ns}.crashing(stage_.world.now()));
  }

  lasting leftovers() const {
    lasting out;
    const auto now = stage_.world.now();
    auto add = [&](const char* invariant, const std::vector<trouble>& all) {
      for (const auto& t : all)
        if (!wrong_before_.contains(t.uid))
          out[t.uid] = {invariant, now, "After the last fault, " + t.text + '.', t.object};
    };
    for (const auto& ns : scope_)
      add(no_orphans, census{mirror_.latest(), ns}.leftovers(now));
    add(unique_addresses, addresses_.doubled());
    return out;
  }

  void await_leftovers(lasting left, instant until, const std::function<void()>& done) {
    const auto still = leftovers();
    std::erase_if(left, [&](const auto& entry) { return !still.contains(entry.first); });
    if (!left.empty() && stage_.world.now() < until)
      return stage_.world.after(500ms, [=, this] { await_leftovers(left, until, done); });
    const auto doubt = mirror_.doubt();
    mirror_.stop();
    weigh(instant::max());
    if (doubt.empty())
      for (const auto& [uid, b] : left)
        report(b);
    give_findings(doubt);
    done();
  }

  void give_findings(const std::string& doubt) {
    const auto gaps = mirror_.gaps() == 0 ? ""
                                          : " The watches had " + counted(mirror_.gaps(), "gap")
                                              + ", where only the outcome was seen.";
    const auto& load = stage_.scenario.workload; // without one there may be nothing to check
    auto give = [&](const char* invariant, std::int64_t cases, const std::string& held,
                    const char* otherwise) {
      if (cases > 0)
        stage_.journal.held(invariant, held + gaps);
      else if (!load.applications.empty() || !load.manifests.empty())
        stage_.journal.unchecked(invariant, otherwise);
    };
    give(bound_once, bindings_.bindings(),
         "In " + counted(bindings_.bindings(), "binding")
           + " no pod changed its node, and no node got more than it can hold.",
         "No pod was bound.");
    give(unique_addresses, addresses_.given(),
         "Of " + std::to_string(addresses_.given())
           + " addresses, ports and subnets that were given out, none had two holders.",
         "No address, port or subnet was given out.");
    give(one_identity, runs_.runs() + identities_.made(),
         "In " + counted(runs_.runs(), "container start") + " nothing ran again that must not"
           + (identities_.made() == 0
                ? "."
                : ", and StatefulSets made " + counted(identities_.made(), "pod")
                    + " in order and after their predecessors."),
         "No container was started.");
    give(rollouts, rollouts_.additions() + rollouts_.removals(),
         counted(rollouts_.additions(), "new pod") + " stayed within replicas and surge, and "
           + counted(rollouts_.removals(), "removal") + " of ready pods within maxUnavailable.",
         "No workload made or replaced a pod.");
    give(containers_stay, runs_.idle_runs(),
         "Of " + counted(runs_.idle_runs(), "idle container") + " none restarted without a fault.",
         "The run had no idle containers of its own.");
    if (!doubt.empty())
      stage_.journal.unchecked(no_orphans, "The last state is not known: " + doubt + '.');
    else
      give(no_orphans, collected_,
           "Nothing is left without its owner or half deleted; " + counted(collected_, "object")
             + " with an owner went.",
           "No object with an owner was deleted.");
  }

  stage& stage_;
  namespaces scope_;
  mirror mirror_;
  applications applications_;
  binding_judge bindings_;
  address_judge addresses_;
  identity_judge identities_;
  run_judge runs_;
  rollout_judge rollouts_;
  std::deque<breach> doubtful_; // a fault may explain them
  std::map<std::string, node_life> lives_;
  std::set<std::string> wrong_before_; // uids
  std::int64_t collected_ = 0;
  bool begun_ = false;
  bool judged_ = false;
};

} // namespace
} // namespace troupe::chaos::objects

namespace troupe::chaos {

void add_object_observers(stage& s, observers& to) {
  to.push_back(std::make_unique<objects::object_observer>(s));
}

} // namespace troupe::chaos
