#include "actors/bench/bindings.hpp"

#include "actors/bench/phrase_counter.hpp"
#include "actors/bench/session.hpp"

#include <deque>

namespace troupe::bench {

struct bindings::state : std::enable_shared_from_this<state> {
  state(http::client& client, std::string of) : by(client), name_space(std::move(of)) {}
  void open();

  http::client& by;
  std::string name_space;
  std::recursive_mutex mutex; // open() may be told of the end at once
  http::ongoing watch;
  int code = 0; // of the watch; 0 while it is opening
  std::string ended = "it was not opened";
  bool closed = false;
  std::uint64_t bound = 0;
  duration latest{};
  std::uint64_t released = 0;
  std::deque<finish> waiting;

  /// A watch that is opened again starts with all that are bound, so `seen` counts from zero again.
  void advance(std::uint64_t seen, finish newcomer = {}) {
    std::vector<finish> due;
    {
      std::lock_guard lock{mutex};
      if (seen > bound) {
        bound = seen;
        latest = steady();
      }
      if (newcomer && !closed)
        waiting.push_back(std::move(newcomer));
      for (; released < bound && !waiting.empty(); ++released) {
        due.push_back(std::move(waiting.front()));
        waiting.pop_front();
      }
    }
    for (const auto& to : due)
      to(true);
  }
};

bindings::bindings(http::client& by, std::string name_space)
    : state_(std::make_shared<state>(by, std::move(name_space))) {}

bindings::~bindings() {
  http::ongoing watch;
  {
    std::lock_guard lock{state_->mutex};
    state_->closed = true;
    state_->waiting.clear();
    watch = std::exchange(state_->watch, {});
  }
  watch.cancel();
}

/// The caller holds the mutex.
void bindings::state::open() {
  ended.clear();
  code = 0;
  // To a watch that selects bound pods, a binding is an addition.
  auto added = std::make_shared<phrase_counter>(R"("type":"ADDED")");
  http::listener follow;
  follow.on_head = [s = shared_from_this()](int answered, const http::fields&) {
    std::lock_guard lock{s->mutex};
    s->code = answered;
  };
  follow.on_data = [s = shared_from_this(), added](std::string_view piece) {
    added->take(piece);
    s->advance(added->found());
    return true;
  };
  follow.on_end = [s = shared_from_this()](const result<void>& how) {
    std::lock_guard lock{s->mutex};
    if (how && s->code == 200 && !s->closed)
      return s->open(); // Kubernetes ends a watch that it could not serve fast enough
    s->ended = how ? "the answer with code " + std::to_string(s->code) + " is over"
                   : "it broke off: " + how.error().message;
  };
  watch = by.open(request_of("/api/v1/namespaces/" + name_space
                             + "/pods?watch=1&timeoutSeconds=7200"
                               "&fieldSelector=spec.nodeName%21%3D"),
                  30s, std::move(follow));
}

bool bindings::watch() {
  std::lock_guard lock{state_->mutex};
  if (state_->ended.empty())
    return state_->code == 200;
  state_->open();
  return false;
}

std::string bindings::ended() const {
  std::lock_guard lock{state_->mutex};
  return state_->ended;
}

std::uint64_t bindings::count() const {
  std::lock_guard lock{state_->mutex};
  return state_->bound;
}

duration bindings::latest() const {
  std::lock_guard lock{state_->mutex};
  return state_->latest;
}

std::function<void(finish)> bindings::queue() const {
  return [s = state_](finish to) { s->advance(0, std::move(to)); };
}

} // namespace troupe::bench
