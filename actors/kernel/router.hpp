// A handle that passes each message on to an actor that is chosen for it. It has no mailbox: the
// sender's thread chooses, and answers go straight back.
#pragma once

#include "actors/kernel/process.hpp"

#include <caf/actor_cast.hpp>
#include <caf/mailbox_element.hpp>

#include <functional>

namespace troupe::kernel {

/// Called from any thread, also from several at once. Never returns null.
template <class Handle> using choice = std::function<Handle(const caf::mailbox_element&)>;

namespace detail {
caf::strong_actor_ptr make_router(const process& in, choice<caf::strong_actor_ptr> choose);
}

template <class Handle> Handle make_router(const process& in, choice<Handle> choose) {
  return caf::actor_cast<Handle>(
    detail::make_router(in, [choose = std::move(choose)](const caf::mailbox_element& m) {
      return caf::actor_cast<caf::strong_actor_ptr>(choose(m));
    }));
}

/// Null: the message is of another type.
template <class M> const M* content_as(const caf::mailbox_element& message) {
  const caf::type_erased_tuple& content = message.content();
  return content.size() == 1 && content.match_element<M>(0) ? &content.get_as<M>(0) : nullptr;
}

} // namespace troupe::kernel
