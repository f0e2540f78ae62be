// The way from a controller, or from the scheduler, to the API. It bounds what is in flight by
// size, for each namespace and for all together, and serves namespaces in turn: the API workers
// also answer users, who wait behind whatever was sent before them.
#pragma once

#include "actors/client/protocol.hpp"
#include "actors/controllers/shell/event_budget.hpp"
#include "actors/controllers/shell/requests.hpp"

#include <deque>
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
  /// What the smallest request counts for, in bytes.
  static constexpr std::size_t least_bytes = std::size_t{2} << 10;

  struct settings {
    client::api_actor api;
    api::user user;
    std::string component; // the source of its Events
    std::string manager{}; // the field manager of its writes; empty: the API's default
  };
  /// Before the first use. The outbox must be a part of the state of `self`.
  void open(kernel::actor_core& self, settings with);

  using listener = std::function<void(const result<client::called>&)>;
  /// Sends the request under the actor's fence when there is room. `object_bytes`: the size of the
  /// stored object that it changes, which the API has to read and write whole; 0: none or unknown.
  /// `then` runs once, in a later message. The caller bounds how many requests wait.
  void send(api::request r, std::size_t object_bytes, listener then);

  /// Writes an Event, unless too many are under way or were written about its object.
  void record(const emit& e, random_source& random);

private:
  struct waiting {
    api::request request;
    std::size_t bytes = 0;
    cause_id cause{};
    listener then;
  };
  struct lane {
    std::deque<waiting> queue;
    std::size_t in_flight = 0; // bytes
    bool listed = false;       // in turns_
  };
  using lanes = std::map<std::string, lane>; // by namespace

  void list(lanes::iterator at);
  void flush();

  kernel::actor_core* self_ = nullptr;
  settings with_;
  lanes lanes_;
  std::deque<lanes::iterator> turns_; // those that have both a request and room
  std::size_t in_flight_ = 0;         // bytes
  event_book book_;
  event_budget budget_;
  std::size_t events_ = 0; // not answered yet
};

} // namespace troupe::control
