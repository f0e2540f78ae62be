// Setting objects aside, for a controller that is an actor of its own (docs/adr/0035).
//
//   if (!guard.rests(o) && guard.attempt(of, o, [&] { work_on(o); }))
//     guard.resume(o);
#pragma once

#include "actors/controllers/shell/outbox.hpp"
#include "actors/controllers/shell/set_aside.hpp"

namespace troupe::control {

class guard {
public:
  /// After this time an object is tried again, even if it has not changed.
  static constexpr duration rest = 30s;

  /// Before the first use. The guard must be a part of the state of `self`.
  void open(kernel::actor_core& self, outbox::settings with);

  /// Runs `work`. False: it threw, and the object is set aside.
  bool attempt(const resource& of, const api::object& o, const std::function<void()>& work);
  void set_aside(const resource& of, const api::object& o, const std::string& why);
  /// Whether this version of the object was set aside less than `rest` ago.
  bool rests(const api::object& o) const;
  /// The work on it has succeeded.
  void resume(const api::object& o);
  /// Forgets the objects that are gone. `find` answers null for those.
  void keep_only(const std::function<api::object_ptr(const target&)>& find);

  /// Writes the Events that are due. To be called every second or so.
  void report();

private:
  kernel::actor_core* self_ = nullptr;
  aside_book book_;
  std::map<std::string, std::pair<target, instant>> since_; // by uid
  outbox out_;
  random_source random_{0};
};

/// Whether the API will refuse the same request again: it was not busy, late or overtaken.
bool is_lasting(const failure& why);

} // namespace troupe::control
