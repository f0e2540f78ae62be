// The user's application: "ready" before and after the faults, its "probes" within their budget.
#include "actors/chaos/observers/all.hpp"
#include "actors/chaos/observers/objects/mirror.hpp"
#include "actors/chaos/observers/objects/rest.hpp"
#include "actors/chaos/observers/probes/tally.hpp"
#include "config/base/process_names.hpp"

#include <algorithm>

namespace troupe::chaos::probes {
namespace {

/// A node that is back gets requests after this time, as after a load balancer's health checks.
constexpr duration node_rises_after = 3s;
/// A probe is at rest when none of its requests has failed for so long.
constexpr duration quiet_for = 1s;
/// Requests that a busy machine has missed are made up for, unless they are later than this.
constexpr duration most_lag = 100ms;

class probe_observer final : public observer {
public:
  explicit probe_observer(stage& s)
      : stage_(s), ns_(s.application_ns()), mirror_(s.world, settings()) {
    for (const auto& p : s.scenario.expect.probes)
      all_.push_back({.of = p, .at = aim_of(p.url), .counts = tally{p}});
  }

  void prepare(then<void> done) override {
    mirror_.start([this, done = std::move(done)](const result<void>& listed) {
      done(listed ? start() : listed);
    });
  }

  std::string unrest() const override {
    if (auto why = unready(); !why.empty())
      return why;
    for (const auto& p : all_)
      if (p.impossible.empty() && (p.failing || stage_.world.now() - p.failed_at < quiet_for))
        return "the probe " + p.of.url + " fails: " + p.error;
    return {};
  }

  void begin() override { counting_ = true; }

  void see(const picture& now) override {
    for (const auto& p : now.processes)
      if (p.master)
        masters_.insert(p.name);
      else if (!p.silent.empty() || std::ranges::any_of(p.faults, strikes_node))
        seen_down_[member_of_process(p.name)] = stage_.world.now();
  }

  void judge(std::function<void()> done) override {
    stopped_ = true;
    await_answers(stage_.world.now() + 30s, done);
  }

  void finish(std::function<void()> done) override {
    stopped_ = true;
    mirror_.stop();
    done();
  }

private:
  struct prober {
    probe of;
    aim at;
    tally counts;
    std::string impossible{}; // why it cannot be done here
    std::uint64_t turn = 0;
    bool failing = true;
    instant failed_at{};
    std::string error = "no answer has come yet";
    std::optional<sight> saw{};
    std::uint64_t saw_changes = 0;
  };

  objects::mirror_settings settings() const {
    using enum objects::kind;
    return {.kinds = {node, pod, service, endpoint_slice, deployment, replica_set, stateful_set,
                      daemon_set},
            .namespaces = {ns_},
            .renewal = 5s};
  }

  static bool strikes_node(const fault& f) {
    return facts_of(f.kind).strikes == target::process || f.kind == fault_kind::power_off;
  }

  result<void> start() {
    const auto& all = mirror_.latest();
    for (const auto& text : stage_.scenario.expect.ready) {
      OR_RETURN(auto what, read_expected(text));
      if (auto found = find(all, ns_, what); !found)
        return failure{reason::not_found, found.error().message + "; create it before the run, "
                                            + "or name its namespace"};
      ready_.push_back(std::move(what));
    }
    const auto& nodes = all.of(objects::kind::node);
    auto is_simulated = [](const auto& entry) { return entry.second->node().simulated; };
    for (auto& p : all_) {
      if (p.at.service.empty())
        continue;
      if (auto port = node_port_of(all, ns_, p.at); !port)
        return failure{port.error().reason, "probing " + p.of.url + ": " + port.error().message};
      if (!nodes.empty() && std::ranges::all_of(nodes, is_simulated))
        p.impossible = "the nodes only simulate their containers";
    }
    for (auto& p : all_)
      tick(p, stage_.world.now());
    return {};
  }

  std::string unready() const {
    if (ready_.empty())
      return {};
    if (auto why = mirror_.doubt(); !why.empty())
      return why;
    const objects::census here{mirror_.latest(), ns_};
    for (const auto& what : ready_) {
      auto found = find(mirror_.latest(), ns_, what);
      if (!found)
        return found.error().message;
      const auto& o = **found;
      if (auto why = here.unrest_of(o); !why.empty())
        return why;
      if (o.kind == objects::kind::service
          && std::ranges::none_of(here.endpoints_of(o), &views::endpoint::ready))
        return o.title() + " has no ready endpoint";
    }
    return {};
  }

  result<std::string> url_of(prober& p) const {
    if (p.at.service.empty())
      return p.of.url;
    OR_RETURN(auto port, node_port_of(mirror_.latest(), ns_, p.at));
    const auto now = stage_.world.now();
    std::set<std::string> down;
    for (const auto& b : stage_.journal.blows_between(now - node_rises_after, now))
      if (strikes_node(b.what) && !masters_.contains(b.what.process))
        down.insert(member_of_process(b.what.process));
    for (const auto& [name, at] : seen_down_)
      if (now - at < node_rises_after)
        down.insert(name);
    const auto hosts = entrances(mirror_.latest(), ns_, p.at, down);
    if (hosts.empty())
      return failure{reason::unavailable, "no node has an address"};
    const auto& host = hosts[p.turn++ % hosts.size()];
    return "http://" + (host.find(':') == std::string::npos ? host : '[' + host + ']') + ':'
           + std::to_string(port) + p.at.path;
  }

  /// Open loop.
  void tick(prober& p, instant due) {
    if (stopped_ || !p.impossible.empty())
      return;
    const auto now = stage_.world.now();
    const auto number = counting_ ? std::optional{p.counts.sent(now)} : std::nullopt;
    if (auto url = url_of(p))
      stage_.world.probe(*url, p.of.deadline, [this, &p, now, number](const result<int>& code) {
        hear(p, now, number, code);
      });
    else
      hear(p, now, number, url.error());
    const auto next = (now - due <= most_lag ? due : now) + p.of.every;
    stage_.world.after(std::max<duration>(next - now, 0s), [this, &p, next] { tick(p, next); });
  }

  void hear(prober& p, instant sent, std::optional<std::uint64_t> number, const result<int>& code) {
    if (!code && code.error().reason == reason::method_not_allowed)
      p.impossible = code.error().message;
    if (!p.impossible.empty() || judged_)
      return;
    p.failing = !code || *code >= 400;
    if (p.failing) {
      p.failed_at = stage_.world.now();
      p.error = code ? "the code " + std::to_string(*code) : code.error().message;
    }
    if (!number)
      return;
    stage_.journal.count(p.of.url, sent, !p.failing);
    if (p.of.except_in_flight && !code
        && was_in_flight(sent, code.error(),
                         stage_.journal.blows_between(sent - fault_memory, stage_.world.now())))
      p.counts.excused(*number);
    else
      p.counts.answered(*number, p.failing ? std::optional{diagnose(p, sent)} : std::nullopt);
    write_down(p);
  }

  cause diagnose(prober& p, instant sent) {
    if (std::exchange(p.saw_changes, mirror_.changes()) != mirror_.changes() || !p.saw)
      p.saw = sight_of(mirror_.latest(), ns_, p.at, ready_);
    return cause_of(*p.saw, sent, p.error,
                    stage_.journal.blows_between(sent - fault_memory, stage_.world.now()));
  }

  void write_down(prober& p) {
    for (auto& e : p.counts.take_events())
      stage_.journal.note(std::move(e));
    if (const auto& over = p.counts.broken())
      stage_.journal.broke("probes", over->at, over->sentences, over->object);
  }

  void await_answers(instant until, const std::function<void()>& done) {
    auto waits = [](const prober& p) { return p.impossible.empty() && p.counts.waits(); };
    if (std::ranges::any_of(all_, waits) && stage_.world.now() < until)
      return stage_.world.after(50ms, [=, this] { await_answers(until, done); });
    judged_ = true;
    judge_probes();
    judge_ready();
    mirror_.stop();
    done();
  }

  void judge_probes() {
    std::string sentences;
    bool any_done = false;
    for (auto& p : all_) {
      sentences += sentences.empty() ? "" : " ";
      if (!p.impossible.empty()) {
        sentences += "The probe " + p.of.url + " was not done: " + p.impossible + '.';
        continue;
      }
      any_done = true;
      p.counts.close();
      write_down(p);
      sentences += p.counts.summary();
    }
    if (any_done)
      stage_.journal.held("probes", sentences);
    else if (!all_.empty())
      stage_.journal.unchecked("probes", sentences);
  }

  void judge_ready() {
    if (ready_.empty())
      return;
    std::string names;
    for (const auto& text : stage_.scenario.expect.ready)
      names += (names.empty() ? "" : ", ") + text;
    if (auto doubt = mirror_.doubt(); !doubt.empty())
      stage_.journal.unchecked("ready", "The last state is not known: " + doubt + '.');
    else if (auto why = unready(); !why.empty())
      stage_.journal.broke("ready", stage_.world.now(), "After the last fault, " + why + '.');
    else
      stage_.journal.held("ready",
                          "Ready before the first fault and after the last: " + names + '.');
  }

  stage& stage_;
  std::string ns_;
  objects::mirror mirror_;
  std::vector<expected> ready_;
  std::vector<prober> all_;
  std::set<std::string> masters_;            // a node may have the name of one
  std::map<std::string, instant> seen_down_; // nodes, and when they last were
  bool counting_ = false;
  bool stopped_ = false;
  bool judged_ = false;
};

} // namespace
} // namespace troupe::chaos::probes

namespace troupe::chaos {

void add_probe_observers(stage& s, observers& to) {
  if (!s.scenario.expect.ready.empty() || !s.scenario.expect.probes.empty())
    to.push_back(std::make_unique<probes::probe_observer>(s));
}

} // namespace troupe::chaos
