#include "tests/simulation/chaos/agents.hpp"

#include "actors/debug/order.hpp"
#include "tests/simulation/chaos/relays.hpp"
#include "tests/simulation/outside.hpp"
#include "tests/simulation/whole/master.hpp"

#include <algorithm>

namespace troupe::sim {
namespace {

using order_verb = chaos::order::verb;

/// Actors that the program does not have.
bool is_of_the_test(std::string_view path) {
  return path == "courier" || path == "leader/probe" || path.ends_with(relay_name);
}

/// Not by the agent: its JSON of every actor twice a second would take a third of a run's time.
std::vector<chaos::seen_actor> actors_in(const kernel::process& p) {
  std::vector<chaos::seen_actor> out;
  for (auto& a : p.actors())
    if (!is_of_the_test(a.path) && (out.empty() || out.back().path != a.path))
      out.push_back({a.path, a.restarts, std::move(a.last_death),
                     !debug::why_kill_only(a.path).empty(),
                     a.path.empty() || a.path == "links" || a.path == "replica"});
  return out;
}

} // namespace

chaos::agent_actor agents::agent_in(const victim& v) {
  auto& known = known_[{v.name, v.life}];
  if (known)
    return known;
  kernel::stable<chaos::agent_actor> as{v.process};
  chaos::agent_dependencies with{.body = bodies_->body_of(v)};
  auto add_to = [&](const auto& life) {
    kernel::tell(life.root, kernel::add_child{chaos::agent_child(*life.links, as, with)});
  };
  if (v.master) {
    add_to(*c_.members[v.at].now);
  } else {
    with.engine = n_.now(v.at)->engine;
    add_to(*n_.now(v.at));
  }
  return known = as.handle();
}

void agents::order(std::size_t through, const victim& v, const chaos::order& what,
                   chaos::then<chaos::agent_report> done) {
  if (!v.process || !v.process->alive() || c_.world.paused(*v.process)
      || !bodies_->in_touch(c_.members[through].name, v.name))
    return c_.world.after(0ns, [done = std::move(done)] {
      done(failure{.reason = reason::unavailable, .message = "it does not answer"});
    });
  ask(c_.world, agent_in(v), debug::question{.body = chaos::text_of(what)},
      what.what == order_verb::strike ? 5s : 1s,
      [done = std::move(done)](const result<debug::findings>& r) {
        done(r ? chaos::read_report(r->text) : r.error());
      });
}

void agents::order_all(std::size_t through, const chaos::order& what,
                       std::function<void(reports)> done) {
  auto all = std::make_shared<reports>();
  for (auto& v : bodies_->everybody())
    all->emplace_back(std::move(v), failure{});
  auto open = std::make_shared<std::size_t>(all->size());
  for (auto& [v, report] : *all)
    order(through, v, what, [=, &report = report](result<chaos::agent_report> r) {
      report = std::move(r);
      if (--*open == 0)
        done(std::move(*all));
    });
}

void agents::survey(std::size_t through, bool with_actors, chaos::then<chaos::picture> done) {
  auto leads = static_cast<whole_life&>(*c_.members[through].now).leadership->get();
  order_all(through, {}, [=, done = std::move(done)](reports all) {
    chaos::picture out{.leader = leads.leader_name, .term = raw(leads.term), .processes = {}};
    for (auto& [v, r] : all) {
      if (r && with_actors)
        r->seen.actors = actors_in(*v.process);
      out.processes.push_back(r ? std::move(r->seen)
                                : chaos::seen_process{v.name, v.master, r.error().message});
    }
    done(std::move(out));
  });
}

void agents::strike(std::size_t through, const chaos::fault& what, const chaos::then<void>& done) {
  auto all = bodies_->everybody();
  auto found = std::ranges::find(all, what.process, &victim::name);
  if (found == all.end())
    return done(failure{.reason = reason::not_found, .message = "there is no " + what.process});
  auto id = ++last_order_;
  auto strike = [=, this, v = *found](const result<chaos::agent_report>& prepared) {
    if (!prepared)
      return done(prepared.error());
    order(through, v, {.what = order_verb::strike, .id = id},
          [done](const auto& r) { done(r ? result<void>{} : r.error()); });
  };
  survey(through, false, [=, this, v = *found](const result<chaos::picture>& now) {
    if (auto may = chaos::check_majority(*now, what); !may)
      return done(may);
    order(through, v, {.what = order_verb::prepare, .id = id, .of = what}, strike);
  });
}

void agents::heal(std::size_t through, chaos::then<void> done) {
  order_all(through, {.what = order_verb::heal, .id = ++last_order_},
            [done = std::move(done)](const reports&) { done({}); });
}

} // namespace troupe::sim
