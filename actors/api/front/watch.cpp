// A watch over HTTP: events pulled from the API worker, written as chunks at the client's pace.
//
// A client that does not read fills its connection's buffer and is pulled for no more; its place in
// the hub's window falls behind meanwhile, and when the window has passed it the next thing it
// reads behind what is buffered is 410. It keeps nobody waiting, and this is all it keeps in
// memory: the buffer and one answer of the worker.
#include "actors/api/pipeline/watch.hpp"

#include "actors/api/front/reply.hpp"
#include "actors/api/front/state.hpp"
#include "actors/api/http/mapping.hpp"
#include "actors/api/pipeline/answer.hpp"
#include "config/base/contained.hpp"
#include "config/schema/sharing.hpp"

namespace troupe::front {

struct watching {
  client::api_actor worker;
  std::uint64_t stream = 0;
  http::stream out;
  observed_ptr seen;
  pipeline::watch_plan form; // only what encoding an event needs
  bool headers = true;       // of a Table: with the first event only
  client::events news;       // from `next` on not yet encoded
  std::size_t next = 0;
  shared_bytes piece; // encoded, found no room; null: none
  instant last_bookmark{};
};

namespace {

constexpr duration bookmark_every = 10s;

void pull(pointer self, const watching_ptr& w);

void close(pointer self, const watching_ptr& w) {
  w->seen->ended(200);
  self->tell(w->worker, client::close_watch{w->stream});
}

shared_bytes encoded(pointer self, watching& w, const api::event& e) {
  auto headers = w.headers && e.what != api::event::kind::error;
  w.headers = w.headers && !headers;
  return self->state.encoded.get(e, w.form, self->now(), headers);
}

/// Bookmarks come every second, for the cluster's own informers. A client needs one now and then,
/// the one that ends the initial events, and the last: it goes on from there.
bool concerns(pointer self, watching& w, const api::event& e) {
  if (e.what != api::event::kind::bookmark)
    return true;
  auto last = w.news.ended && w.next == w.news.list.size();
  if (!last && e.of->meta.annotations.empty() && self->now() - w.last_bookmark < bookmark_every)
    return false;
  w.last_bookmark = self->now();
  return true;
}

/// Hands events over until there is no room. False: there is none, or nobody.
bool hand_over(pointer self, const watching_ptr& w) {
  while (w->piece || w->next < w->news.list.size()) {
    if (!w->piece) {
      const auto& e = w->news.list[w->next++];
      if (!concerns(self, *w, e))
        continue;
      w->piece = encoded(self, *w, e);
    }
    switch (w->out.write(w->piece)) {
    case http::push::queued: w->piece = nullptr; break;
    case http::push::full:
      w->out.on_drain(
        [me = caf::actor_cast<front_interface>(self), w] { kernel::tell(me, drained{w}); });
      return false;
    case http::push::gone: close(self, w); return false;
    }
  }
  return true;
}

void pull(pointer self, const watching_ptr& w) {
  if (w->out.gone())
    return close(self, w);
  self->ask(w->worker, client::next_events{w->stream}, client::heartbeat + client::call_deadline)
    .then([self, w](result<client::events> news) {
      if (!news) {
        w->seen->ended(200);
        return w->out.end(); // the client watches again from the last version it saw
      }
      w->news = std::move(*news);
      w->next = 0;
      go_on(self, w);
    });
}

/// With the warning of a deprecated version.
http::fields head_for(const schema::resource& of, const api::wanted& answer) {
  auto out = http::watch_head(answer);
  if (!of.warning.empty()) {
    auto warned = http::to_http({.warnings = {std::string{of.warning}}});
    out.add("Warning", std::string{warned.fields.get("Warning")});
  }
  return out;
}

} // namespace

void go_on(pointer self, const watching_ptr& w) {
  auto room = false;
  auto done = contained([&] { room = hand_over(self, w); },
                        [&] { return "encoding a watch of " + w->form.of->qualified(); });
  if (done && !room)
    return;
  if (done && !w->news.ended)
    return pull(self, w);
  w->out.end();
  close(self, w);
}

void serve_watch(pointer self, api::request what, const observed_ptr& seen, http::responder to) {
  auto worker = self->state.worker();
  auto answer = what.answer;
  auto kinds = self->state.with.catalog;
  const auto* built_in = kinds->find(what.group, what.version, what.resource);
  if (auto form = pipeline::form_of(built_in ? *built_in->of : schema::type{}, answer, true))
    answer = *form; // else the worker refuses
  auto about = what;
  self->ask(worker, client::open_watch{std::move(what)}, client::call_deadline)
    .then([self, to, worker, answer, kinds, about, seen](result<client::watch_opened> opened) {
      if (!opened) {
        seen->ended(http_code(opened.error().reason));
        return to.answer(reply(*kinds, {}, answer, api::status_of(opened.error(), about)));
      }
      // the worker that opened it has seen the kind; it may be gone already
      auto now = self->state.with.kinds->newest(about.group, about.resource);
      const auto* of = now.catalog->find(about.group, about.version, about.resource);
      if (!of) {
        self->tell(worker, client::close_watch{opened->stream});
        seen->ended(404);
        return to.answer(
          reply(*kinds, {}, answer,
                api::status_of({.reason = reason::not_found,
                                .message = "the server could not find the requested resource"},
                               about)));
      }
      auto w = std::make_shared<watching>(watching{.worker = worker,
                                                   .stream = opened->stream,
                                                   .out = to.begin(200, head_for(*of, answer)),
                                                   .seen = seen,
                                                   .form = {},
                                                   .news = {},
                                                   .piece = {},
                                                   .last_bookmark = self->now()});
      seen->started(200);
      w->form.held = schema::catalog_for(*of, now.catalog);
      w->form.of = of;
      w->form.definition = now.since;
      w->form.answer = answer;
      w->out.on_gone(
        [worker, stream = w->stream] { kernel::tell(worker, client::close_watch{stream}); });
      pull(self, w);
    });
}

} // namespace troupe::front
