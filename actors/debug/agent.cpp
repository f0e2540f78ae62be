#include "actors/debug/agent.hpp"

#include "actors/client/steady.hpp"
#include "actors/debug/health.hpp"
#include "actors/debug/replay/recorder.hpp"
#include "actors/debug/session.hpp"

#include <deque>

namespace troupe::debug {

struct caught { // by a tap
  using local_only = void;
};
struct tick { // while something is held or recorded
  using local_only = void;
};
struct second_look {
  using local_only = void;
};

namespace {

constexpr duration tick_every = 50ms;
constexpr duration fresh_for = 500ms;    // a picture is, for all who ask
constexpr duration first_window = 250ms; // when nobody has looked for `look_kept`
constexpr duration look_kept = 15s;
constexpr duration tape_kept = 30s; // after it was last read
constexpr std::size_t most_tapes = 64;
constexpr std::uint64_t sync_records = 8192; // of the trace, in which the log's syncs are sought

struct look {
  instant at{};
  std::vector<kernel::vitals> actors;
};

struct running_tape {
  std::unique_ptr<recording> of;
  std::uint64_t id = 0;
  instant until{};
  instant read{};
};

struct agent_state {
  agent_state() = default;
  who_leads leadership;
  std::map<std::string, session> sessions;   // by path
  std::map<std::string, running_tape> tapes; // likewise
  bool ticks = false;
  std::deque<look> looks;                       // the newest last
  std::string picture;                          // of the newest; empty: outdated
  std::vector<kernel::promise<findings>> eager; // for the second look
};
using agent_interface =
  agent_actor::extend<proto::tell<caught>, proto::tell<tick>, proto::tell<second_look>>;
using agent_ptr = kernel::self_ptr<agent_interface, agent_state>;

// -- the picture ---------------------------------------------------------------------------------

json actor_row(const agent_state& s, const kernel::vitals& v, const health& h) {
  json row{{"path", v.path},
           {"state", h.state},
           {"why", h.why},
           {"waiting", v.waiting - (v.waiting > 0 && !v.at_hand.empty() ? 1 : 0)},
           {"messages", v.messages},
           {"rate", std::round(h.rate * 10) / 10},
           {"busy", std::round(h.busy * 1e4) / 1e4},
           {"mean_ms", in_ms(h.handling)},
           {"wait_ms", in_ms(h.waiting)},
           {"behind_ms", in_ms(v.behind)},
           {"visited", v.spent.visited},
           {"parsed_bytes", v.spent.parsed},
           {"restarts", v.restarts},
           {"last_death", v.last_death},
           {"rules", 0},
           {"recorded", s.tapes.contains(v.path) && s.tapes.at(v.path).of->runs()},
           {"kill_only", !why_kill_only(v.path).empty()}};
  if (auto found = s.sessions.find(v.path); found != s.sessions.end()) {
    const auto& book = found->second.book();
    row["waiting"] = v.waiting + book.messages().size();
    row["rules"] = book.rules().size();
    if (book.pause_ends())
      row.update({{"state", "paused"}, {"why", "the debugger holds its messages"}});
  }
  return row;
}

json own_lane(agent_ptr self) {
  auto now = self->state.leadership();
  json out{{"term", raw(now.term)}, {"leader", now.leader_name}, {"sync", nullptr}};
  auto syncs = kernel::recent_times(self->process(), "storage.write_next", sync_records);
  std::ranges::sort(syncs);
  if (!syncs.empty())
    out["sync"] = {{"count", syncs.size()},
                   {"median_ms", in_ms(syncs[syncs.size() / 2])},
                   {"max_ms", in_ms(syncs.back())}};
  return out;
}

/// Requires an earlier look.
void draw(agent_ptr self) {
  auto& s = self->state;
  auto now = client::steady(self);
  while (s.looks.size() > 1 && now - s.looks[1].at >= stuck_after)
    s.looks.pop_front();
  s.looks.push_back({now, kernel::vitals_of(self->process())});
  const auto& all = s.looks.back().actors;
  auto window = now - s.looks.front().at;
  auto found = health_of(s.looks.front().actors, all, window);
  json out{{"name", self->process().name()},
           {"role", s.leadership ? "master" : "node"},
           {"window_ms", in_ms(window)},
           {"actors", json::array()},
           {"restarts", json::array()}};
  for (std::size_t i = 0; i < all.size(); ++i)
    if (i == 0 || all[i].path != all[i - 1].path) // a leader scope shares its supervisor's
      out["actors"].push_back(actor_row(s, all[i], found[i]));
  for (const auto& r : kernel::restarts_of(self->process()))
    out["restarts"].push_back(
      {{"path", r.path}, {"time", api::format_micro_time(r.at)}, {"reason", r.why}});
  if (s.leadership)
    out["raft"] = own_lane(self);
  s.picture = line_of(out);
}

kernel::reply<findings> picture(agent_ptr self) {
  auto& s = self->state;
  auto now = client::steady(self);
  if (s.looks.empty() || now - s.looks.back().at > look_kept) {
    s.looks = {{now, kernel::vitals_of(self->process())}};
    self->after(first_window, second_look{});
  }
  if (s.looks.size() == 1)
    return s.eager.emplace_back(self->promise<findings>());
  if (s.picture.empty() || now - s.looks.back().at >= fresh_for)
    draw(self);
  return findings{s.picture};
}

// -- orders --------------------------------------------------------------------------------------

void tend(agent_ptr self) {
  auto& s = self->state;
  auto now = client::steady(self);
  for (auto& [path, one] : s.sessions)
    one.go_on(now);
  std::erase_if(s.sessions, [](const auto& one) { return one.second.book().idle(); });
  for (auto& [path, one] : s.tapes)
    if (now >= one.until)
      one.of->stop();
  std::erase_if(s.tapes, [&](const auto& one) { return now - one.second.read > tape_kept; });
  if (!(s.sessions.empty() && s.tapes.empty()) && !std::exchange(s.ticks, true))
    self->after(tick_every, tick{});
}

result<void> hold(agent_ptr self, const order& o, const std::string& body) {
  auto& sessions = self->state.sessions;
  if (!sessions.contains(o.path)) {
    auto wake = [agent = agent_interface{self}] { kernel::tell(agent, caught{}); };
    OR_RETURN(auto tap, kernel::tap::open(self->process(), o.path, wake));
    sessions.try_emplace(o.path, std::move(tap));
  }
  return sessions.at(o.path).obey(o, body, client::steady(self));
}

result<void> begin_tape(agent_ptr self, const order& o) {
  auto& tapes = self->state.tapes;
  if (tapes.contains(o.path) ? tapes[o.path].of->runs() : tapes.size() >= most_tapes)
    return failure{.reason = reason::conflict,
                   .message = "it is being recorded, or too many others are; a recording that "
                              "nobody reads ends after 30 s"};
  auto now = client::steady(self);
  tapes[o.path] = {.of = std::make_unique<recording>(self->place().process, o.path),
                   .id = self->process().random("debugger").below(1U << 31),
                   .until = now + o.lasts,
                   .read = now};
  return subject_at(o.path) ? self->process().kill(o.path) : result<void>{};
}

result<json> read_tape(agent_ptr self, const order& o) {
  auto found = self->state.tapes.find(o.path);
  if (found == self->state.tapes.end() || found->second.id != o.recording)
    return failure{.reason = reason::gone,
                   .message = "it is lost: the debugger restarted, or nobody read it for 30 s"};
  auto& one = found->second;
  one.read = client::steady(self);
  if (o.stop)
    one.of->stop();
  OR_RETURN(auto piece, one.of->read(o.from));
  return json{{"text", piece.text}, {"next", o.from + piece.text.size()}, {"ended", piece.ended}};
}

result<void> carry_out(agent_ptr self, const order& o, const std::string& body) {
  auto living = self->process().actors();
  if (std::ranges::find(living, o.path, &kernel::actor_status::path) == living.end())
    return failure{.reason = reason::not_found,
                   .message = "there is no such actor; `troupe top` lists them"};
  if (o.what == verb::show)
    return {};
  kernel::trace::about("actors/" + o.path);
  self->state.picture.clear();
  if (o.what == verb::kill)
    return self->process().kill(o.path);
  if (auto why = why_kill_only(o.path); !why.empty())
    return failure{.reason = reason::bad_request,
                   .message = "it can only be killed: " + std::string{why}};
  return o.what == verb::record ? begin_tape(self, o) : hold(self, o, body);
}

json state_of(agent_ptr self, const order& o) {
  auto& s = self->state;
  json out{{"actor", self->process().name() + "/" + o.path},
           {"kill_only", !why_kill_only(o.path).empty()},
           {"replayable", subject_at(o.path) != nullptr},
           {"injectable", injectable()},
           {"paused", false},
           {"ends_in_ms", 0},
           {"held", 0},
           {"waiting", json::array()},
           {"rules", json::array()}};
  if (auto found = s.sessions.find(o.path); found != s.sessions.end())
    out.update(found->second.shown(client::steady(self)));
  for (const auto& v : kernel::vitals_of(self->process()))
    if (v.path == o.path)
      out.update(
        {{"messages", v.messages}, {"visited", v.spent.visited}, {"parsed_bytes", v.spent.parsed}});
  if (o.what == verb::record)
    out["recording"] = s.tapes.at(o.path).id;
  return out;
}

result<findings> obey(agent_ptr self, const question& q) {
  OR_RETURN(auto o, read_order(q.target));
  tend(self);
  if (o.what == verb::recording) {
    OR_RETURN(auto piece, read_tape(self, o));
    return findings{line_of(piece)};
  }
  auto done = carry_out(self, o, q.body);
  tend(self);
  CHECK_RETURN(std::move(done));
  return findings{line_of(state_of(self, o))};
}

agent_interface::behavior_type serve_process(agent_ptr self, who_leads leadership) {
  self->state.leadership = std::move(leadership);
  return {
    [self](const question& q) -> kernel::reply<findings> {
      return q.target == actors_path ? picture(self) : kernel::answer(obey(self, q));
    },
    [self](const caught&) { tend(self); },
    [self](const tick&) {
      self->state.ticks = false;
      tend(self);
    },
    [self](const second_look&) {
      draw(self);
      for (auto& one : std::exchange(self->state.eager, {}))
        one.answer(findings{self->state.picture});
    },
  };
}

} // namespace

agent_actor spawn_agent(const kernel::place& at, who_leads leadership) {
  return kernel::spawn<agent_interface, agent_state>(at, serve_process, std::move(leadership));
}

kernel::child agent_child(const kernel::process_ptr& process, kernel::links& links,
                          const who_leads& leadership) {
  kernel::stable<agent_actor> agent{process};
  kernel::portal portal{agent_portal, agent.handle()};
  portal.accept<question>({kernel::role::master});
  links.offer(std::move(portal));
  return {.name = "debugger",
          .spawn = [leadership](const kernel::place& at) { return spawn_agent(at, leadership); },
          .slot = agent.slot()};
}

} // namespace troupe::debug
