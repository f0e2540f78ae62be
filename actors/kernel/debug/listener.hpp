// Hearing, whole, every message that an actor handles.
#pragma once

#include "actors/kernel/debug/envelope.hpp"
#include "actors/kernel/process.hpp"

namespace troupe::kernel {

class listener {
public:
  listener() = default;
  listener(const listener&) = delete;
  listener& operator=(const listener&) = delete;
  virtual ~listener() = default;
  /// On the actor's thread, before its handler runs.
  virtual void hears(const envelope& about, const caf::type_erased_tuple& content) = 0;
};

/// For the actor at `path` and its later incarnations, until it is called with null. Thread-safe.
void listen_to(process& in, const std::string& path, std::shared_ptr<listener> who);
/// Null: nobody listens.
std::shared_ptr<listener> listener_of(const process& in, const std::string& path);

} // namespace troupe::kernel
