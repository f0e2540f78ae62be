// How a gateway reaches agents: over the link, and over the process's own HTTPS when the link is
// down or silent. Faults on links leave HTTPS alone, so a process that is cut off still obeys.
#pragma once

#include "actors/api/http/client.hpp"
#include "actors/chaos/agent/agent.hpp"
#include "actors/chaos/agent/order.hpp"
#include "actors/kernel/actor.hpp"

namespace troupe::chaos {

inline constexpr auto agent_path = "/troupe/chaos/agent";

/// Work that goes on in the actor.
struct resumed {
  using local_only = void;
  std::function<void()> work;
};
using resuming_actor = caf::typed_actor<proto::tell<resumed>>;

struct callee {
  std::string name;
  std::optional<kernel::endpoint> https{}; // none: it is not known
  bool master = false;
  bool https_only = false;                 // requires it
};

/// Part of one actor's state; that actor runs what is `resumed`.
class caller {
public:
  using heard = std::function<void(const result<agent_report>&)>;
  using tls_source = std::function<result<pki::tls_context>()>;

  caller(kernel::actor_core& self, kernel::links& links, tls_source tls)
      : self_(self), links_(links), tls_(std::move(tls)) {}

  /// `then` runs once, later, within `deadline`. Fails as the agent does; with method_not_allowed
  /// when the process has none; else with unavailable (nothing was done) or timeout.
  void call(callee whom, const order& what, duration deadline, heard then);

private:
  struct open_call {
    callee whom;
    std::string text;
    instant until{};
    heard then;
    int ways = 0; // that may still bring an answer
    std::optional<failure> why{};
    std::shared_ptr<io::threads> thread{};
    std::unique_ptr<http::client> client{};
  };

  void knock(std::uint64_t id);
  void came(std::uint64_t id, const result<std::string>& text);
  void finish(std::uint64_t id, const result<agent_report>& with);

  kernel::actor_core& self_;
  kernel::links& links_;
  tls_source tls_;
  std::map<std::uint64_t, open_call> calls_;
  std::uint64_t last_ = 0;
  std::weak_ptr<io::threads> thread_;       // none while no HTTPS is under way
  std::optional<pki::tls_context> context_; // as old as that thread
};

} // namespace troupe::chaos
