// The way from a controller, or from the scheduler, to the API. It bounds what is in flight by
// number and size, for each namespace and for all together, and serves namespaces in turn: the API
// workers also answer users, who wait behind whatever was sent before them. Events have a few
// places of their own, so no other write waits for one.
#pragma once

#include "actors/client/protocol.hpp"
#include "actors/controllers/shell/event_budget.hpp"
#include "actors/controllers/shell/requests.hpp"
#include "actors/controllers/shell/turns.hpp"

#include <functional>
#include <map>

namespace troupe::kernel {
class actor_core;
}

namespace troupe::control {

class outbox {
public:
  /// In flight for one namespace, in bytes. The last request may reach beyond it.
  static constexpr std::size_t namespace_bytes = std::size_t{256} << 10;
  /// In flight for all namespaces, in bytes; a request counts for `namespace_bytes` at most.
  static constexpr std::size_t total_bytes = 4 * namespace_bytes;
  static constexpr std::size_t events_at_once = 8;

  struct settings {
    client::api_actor api;
    api::user user;
    std::string component;    // the source of its Events
    std::string manager{};    // the field manager of its writes; empty: the API's default
    std::size_t at_once = 64; // requests in flight for one namespace; for all, a quarter more
    /// Beyond so many that wait, Normal Events are dropped; beyond twice as many, Warnings too.
    std::size_t waiting_events = 1024;
    std::size_t counted_events = 1024; // remembered, to count them up when they are repeated
  };
  /// Before the first use. The outbox must be a part of the state of `self`.
  void open(kernel::actor_core& self, settings with);

  using listener = std::function<void(const result<client::called>&)>;
  /// Sends the request under the actor's fence when there is room. `object_bytes`: the size of the
  /// stored object that it changes, which the API has to read and write whole; 0: none or unknown.
  /// `then` runs once, in a later message. The caller bounds how many requests wait. A request
  /// that goes `first` may overtake earlier ones.
  void send(api::request r, std::size_t object_bytes, listener then, bool first = false);

  /// Writes an Event, unless too many wait or were written about its object.
  void record(const emit& e, random_source& random);

private:
  struct waiting {
    api::request request;
    std::size_t bytes = 0;
    cause_id cause{};
    listener then;
  };
  struct waiting_event {
    emit what;
    event_book::entry said;
    cause_id cause{};
  };
  struct load {
    std::size_t requests = 0;
    std::size_t bytes = 0;
  };

  void call(api::request r, cause_id cause, listener then);
  void flush();
  void flush_events();
  void note_dropped();

  kernel::actor_core* self_ = nullptr;
  settings with_;
  turns<waiting> requests_;
  std::map<std::string, load> by_namespace_; // in flight
  load in_flight_;
  turns<waiting_event> events_;
  std::size_t events_in_flight_ = 0;
  event_book book_;
  event_budget budget_;
  std::optional<instant> drop_logged_; // of the steady clock
};

} // namespace troupe::control
