#include "actors/client/kept_views.hpp"

#include <atomic>
#include <exception>
#include <utility>

namespace troupe::client {
namespace {

/// It is the deleter of the pointer that with_views() returns, and so found by std::get_deleter.
/// Views are only ever added, to the head of a list.
class room {
public:
  explicit room(api::object_ptr o) : object_(std::move(o)) {}
  room(room&& other) noexcept : object_(std::move(other.object_)) {} // before it has any view
  room(const room&) = delete;
  room& operator=(const room&) = delete;
  room& operator=(room&&) = delete;
  ~room() {
    for (std::unique_ptr<memo> at{newest_.load()}; at; at.reset(at->earlier)) {
    }
  }
  void operator()(const api::object*) { object_.reset(); }

  [[nodiscard]] const read_view* find(view_reader read) const {
    for (const auto* at = newest_.load(); at != nullptr; at = at->earlier)
      if (at->read == read)
        return &at->made;
    return nullptr;
  }
  [[nodiscard]] bool lends() const {
    for (const auto* at = newest_.load(); at != nullptr; at = at->earlier)
      if (at->made.view.use_count() > 1)
        return true;
    return false;
  }
  /// Two threads may add the same view; either will do.
  void add(view_reader read, read_view made) {
    auto* fresh = std::make_unique<memo>(memo{read, std::move(made), newest_.load()}).release();
    while (!newest_.compare_exchange_weak(fresh->earlier, fresh)) {
    }
  }

private:
  struct memo {
    view_reader read;
    read_view made;
    memo* earlier;
  };
  api::object_ptr object_;
  std::atomic<memo*> newest_{nullptr};
};

} // namespace

api::object_ptr with_views(api::object_ptr o) {
  if (std::get_deleter<room>(o) != nullptr)
    return o;
  const auto* same = o.get();
  return {same, room{std::move(o)}};
}

bool lends_views(const api::object_ptr& o) {
  const auto* kept = std::get_deleter<room>(o);
  return kept != nullptr && kept->lends();
}

read_view view_of(const api::object_ptr& o, view_reader read) {
  auto* kept = std::get_deleter<room>(o);
  if (const auto* known = kept != nullptr ? kept->find(read) : nullptr)
    return *known;
  read_view out;
  try {
    out.view = read(*o);
  } catch (const std::exception& e) {
    out.thrown = e.what();
  }
  if (kept != nullptr)
    kept->add(read, out);
  return out;
}

} // namespace troupe::client
