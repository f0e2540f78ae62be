// Inside of the kernel: the living actors of a process, and who watches over its messages.
#pragma once

#include "actors/kernel/actor.hpp"
#include "actors/kernel/debug/listener.hpp"
#include "actors/kernel/debug/vitals.hpp"
#include "actors/kernel/process.hpp"

#include <caf/actor_control_block.hpp>

#include <deque>
#include <map>
#include <mutex>
#include <string>

namespace troupe::kernel {

/// Hears of every message that is handled. (The simulation's hash.)
class witness {
public:
  virtual ~witness() = default;
  virtual void handled(const std::string& process, const std::string& receiver, const char* type,
                       const std::string& sender) = 0;
};

struct process::registry {
  struct entry {
    actor_core* core = nullptr;
    caf::weak_actor_ptr address;
  };
  void enter(actor_core& core, caf::weak_actor_ptr address);
  void leave(const actor_core& core);
  /// Ends at once what lives below `path` (not at it). True: something did.
  bool end_below(const std::string& path);
  static actor_status status(const entry& of);
  static actor_core::inside& inside_of(const actor_core& core) { return *core.inside_; }
  static void refuse(actor_core& core, caf::mailbox_element& message, failure why) {
    core.refuse(message, std::move(why));
  }

  mutable std::mutex mutex;
  std::multimap<std::string, entry> actors; // by path
  bool real_time = true;                    // messages are stamped with the machine's clock
  kernel::witness* witness = nullptr;       // set before the first actor
  std::map<std::string, std::shared_ptr<listener>> listeners; // by path
  std::deque<restart_note> restarts;
};

} // namespace troupe::kernel
