// A message of ours in CAF's containers. CAF's own make_message and make_mailbox_element compile
// some sixty functions for each type in each source; these compile four, and the containers are
// no templates (docs/adr/0013). As in CAF, a message and its container are one allocation.
#pragma once

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/detail/stringification_inspector.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/message.hpp>
#include <caf/type_nr.hpp>

#include <cstddef>
#include <new>
#include <string>
#include <type_traits>
#include <typeinfo>
#include <utility>

namespace troupe::kernel {

/// A struct, unless CAF knows its type by a number (strings, handles, errors, system messages).
template <class M>
concept own_message = std::is_class_v<M> && caf::type_nr<M>::value == 0;

namespace detail {

/// All that the containers need to know of a type.
struct message_shape {
  const std::type_info* type;
  std::size_t size; // bytes
  void (*copy)(void* to, const void* from);
  void (*move)(void* to, void* from);
  void (*destroy)(void* message);
  void (*print)(std::string& to, void* message);
};

template <class M> struct shaped {
  static_assert(alignof(M) <= alignof(std::max_align_t));
  static_assert(caf::is_serializable_or_whitelisted<M>::value,
                "a message has `inspect` or is `local_only`");

  static void copy(void* to, const void* from) { ::new (to) M(*static_cast<const M*>(from)); }
  static void move(void* to, void* from) { ::new (to) M(std::move(*static_cast<M*>(from))); }
  static void destroy(void* message) { static_cast<M*>(message)->~M(); }
  static void print(std::string& to, void* message) {
    caf::detail::stringification_inspector{to}(*static_cast<M*>(message));
  }
  static constexpr message_shape shape{&typeid(M), sizeof(M), copy, move, destroy, print};
};

/// A message that is to be moved or copied into a container.
struct enclosure {
  const message_shape* shape;
  void* message;
  bool movable;
};

template <class M> enclosure enclose(M&& message) {
  using plain = std::remove_cvref_t<M>;
  return {&shaped<plain>::shape, const_cast<plain*>(&message), // NOLINT: written only if movable
          std::is_same_v<M, plain>};
}

caf::message message_of(enclosure content);
caf::mailbox_element_ptr element_of(caf::strong_actor_ptr sender, caf::message_id id,
                                    enclosure content);

} // namespace detail

/// Like caf::make_message, for one value.
template <class M> caf::message make_message(M&& message) {
  if constexpr (own_message<std::remove_cvref_t<M>>)
    return detail::message_of(detail::enclose(std::forward<M>(message)));
  else
    return caf::make_message(std::forward<M>(message));
}

/// Like caf::make_mailbox_element, for one value and no forwarding.
template <class M>
caf::mailbox_element_ptr make_element(caf::strong_actor_ptr sender, caf::message_id id,
                                      M&& message) {
  if constexpr (own_message<std::remove_cvref_t<M>>)
    return detail::element_of(std::move(sender), id, detail::enclose(std::forward<M>(message)));
  else
    return caf::make_mailbox_element(std::move(sender), id, {}, std::forward<M>(message));
}

} // namespace troupe::kernel
