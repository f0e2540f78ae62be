// A view of an object is parsed once and stays with that object, whichever actors of the process
// ask for it.
#pragma once

#include "config/api/object.hpp"

#include <memory>
#include <optional>
#include <string>

namespace troupe::client {

/// The same object, with room for its views. Copies of the pointer share that room.
api::object_ptr with_views(api::object_ptr o);

/// Makes a view of one type; null: the object cannot be read as that. It may throw.
using view_reader = std::shared_ptr<const void> (*)(const api::object&);

struct read_view {
  std::shared_ptr<const void> view;  // null: unreadable
  std::optional<std::string> thrown; // what the reader threw
};

/// What `read` makes of `o`, which is not null. An object without room is read at each call.
/// Any thread may call it.
read_view view_of(const api::object_ptr& o, view_reader read);

/// Whether anybody else holds one of the views that are kept with `o`.
bool lends_views(const api::object_ptr& o);

template <class View> std::shared_ptr<const void> read_as(const api::object& o) {
  auto parsed = View::from(o);
  return parsed ? std::make_shared<const View>(std::move(*parsed)) : nullptr;
}

} // namespace troupe::client
