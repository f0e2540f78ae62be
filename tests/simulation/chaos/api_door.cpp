#include "tests/simulation/chaos/api_door.hpp"

#include "actors/api/http/mapping.hpp"
#include "actors/api/pipeline/watch.hpp"
#include "tests/simulation/outside.hpp"

namespace troupe::sim {
namespace {

constexpr duration request_timeout = 60s; // both as the front has them
constexpr duration bookmark_every = 10s;

failure connection_broke() {
  return {.reason = reason::timeout, .message = "the connection broke"};
}

result<api::request> request_of(chaos::call what) {
  http::request sent{.method = std::move(what.method), .target = std::move(what.target)};
  if (!what.body.empty())
    sent.fields.add("Content-Type", std::move(what.content_type));
  sent.body = std::move(what.body);
  OR_RETURN(auto out, http::to_api(std::move(sent)));
  out.from = {.name = "admin", .groups = {"system:masters", "system:authenticated"}, .uid = {}};
  return out;
}

chaos::answer answer_of(api::response from) {
  auto body = api::whole_body(from);
  return {from.code, body ? std::string{*body} : std::string{}};
}

} // namespace

struct api_door::stream {
  std::function<void(std::string_view)> line;
  chaos::then<void> ended;
  connection to{};
  std::uint64_t id = 0;
  pipeline::watch_plan form{};
  instant last_bookmark{};
  bool over = false; // its handle is gone, or `ended` was called

  void end(result<void> how) {
    if (!std::exchange(over, true))
      ended(std::move(how));
  }
};

api_door::api_door(cluster& c) : c_(c), random_(c.world.random()()) {}

duration api_door::latency() { return std::chrono::microseconds{random_.between(50, 500)}; }

std::optional<std::size_t> api_door::any_master() {
  std::optional<std::size_t> unready;
  for (std::size_t i = 0; i < c_.members.size(); ++i) {
    auto at = turn_++ % c_.members.size();
    if (!c_.up(at) || c_.paused(at))
      continue;
    if (static_cast<whole_life&>(*c_.members[at].now).leadership->get().leader != member_id{})
      return at;
    unready = at;
  }
  return unready;
}

result<api_door::connection> api_door::connect(const std::string& master) {
  auto at = master.empty() ? any_master() : std::nullopt;
  for (std::size_t i = 0; i < c_.members.size(); ++i)
    if (c_.members[i].name == master && c_.up(i))
      at = i;
  if (!at)
    return failure{.reason = reason::unavailable, .message = "the connection was refused"};
  const auto& m = c_.members[*at];
  const auto& workers = static_cast<whole_life&>(*m.now).wires.api;
  return connection{*at, m.lives, workers[random_.below(workers.size())].handle()};
}

bool api_door::stands(const connection& to) const {
  return c_.up(to.master) && c_.members[to.master].lives == to.life;
}

void api_door::ask(chaos::call what, chaos::then<chaos::answer> done) {
  auto reply = [this, done = std::move(done)](result<chaos::answer> r) {
    c_.world.after(latency(), [done, r = std::move(r)]() mutable { done(std::move(r)); });
  };
  c_.world.after(latency(), [this, what = std::move(what), reply]() mutable {
    auto to = connect(what.master);
    if (!to)
      return reply(to.error());
    auto deadline = std::min(what.deadline, request_timeout);
    auto mapped = request_of(std::move(what));
    if (!mapped)
      return reply(answer_of(api::status_of(mapped.error(), {})));
    auto& within = mapped->options.timeout;
    within = within > 0s ? std::min(within, request_timeout) : request_timeout;
    sim::ask(c_.world, to->worker, client::call{std::move(*mapped)}, deadline,
             [this, to = *to, reply](result<client::called> r) {
               if (r)
                 reply(answer_of(std::move(r->answer)));
               else if (!stands(to))
                 reply(connection_broke());
               else if (r.error().reason == reason::timeout)
                 reply(r.error());
               else
                 reply(answer_of(api::status_of(r.error(), {})));
             });
  });
}

std::shared_ptr<void> api_door::watch(chaos::call what, std::function<void(std::string_view)> line,
                                      chaos::then<void> ended) {
  auto s = std::make_shared<stream>(stream{std::move(line), std::move(ended)});
  c_.world.after(latency(), [this, s, what = std::move(what)] {
    auto to = connect(what.master);
    if (!to)
      return s->end(to.error());
    auto mapped = request_of(what);
    if (!mapped)
      return s->end(mapped.error());
    s->to = std::move(*to);
    open(s, std::move(*mapped), what.deadline);
  });
  return {s.get(), [s](void*) { s->over = true; }};
}

void api_door::open(const stream_ptr& s, api::request what, duration deadline) {
  s->form.of = kinds_->find(what.group, what.version, what.resource);
  if (s->form.of == nullptr)
    return s->end(failure{.reason = reason::not_found,
                          .message = "the simulation watches only built-in kinds"});
  sim::ask(c_.world, s->to.worker, client::open_watch{std::move(what)}, deadline,
           [this, s](const result<client::watch_opened>& opened) {
             if (!opened)
               return s->end(stands(s->to) ? opened.error() : connection_broke());
             s->id = opened->stream;
             s->last_bookmark = c_.world.now();
             pull(s);
           });
}

void api_door::pull(const stream_ptr& s) {
  if (s->over)
    return kernel::tell(s->to.worker, client::close_watch{s->id});
  if (!stands(s->to))
    return s->end(connection_broke());
  // The stream of a frozen master stays silent for as long as that lasts.
  sim::ask(c_.world, s->to.worker, client::next_events{s->id},
           chaos::longest_fault + client::call_deadline, [this, s](result<client::events> news) {
             if (!news)
               return s->end(stands(s->to) ? result<void>{} : connection_broke());
             c_.world.after(latency(), [this, s, news = std::move(*news)] { hand_over(s, news); });
           });
}

void api_door::hand_over(const stream_ptr& s, const client::events& news) {
  for (const auto& e : news.list) {
    if (e.what == api::event::kind::bookmark) {
      bool last = news.ended && &e == &news.list.back();
      if (!last && e.of->meta.annotations.empty()
          && c_.world.now() - s->last_bookmark < bookmark_every)
        continue;
      s->last_bookmark = c_.world.now();
    }
    if (s->over)
      break;
    auto text = pipeline::encode_event(e, s->form, c_.world.now());
    s->line(std::string_view{text}.substr(0, text.find_last_not_of('\n') + 1));
  }
  if (news.ended)
    s->end({});
  pull(s);
}

} // namespace troupe::sim
