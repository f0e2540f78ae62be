// Parsed metadata and views take more memory than an object's bytes, which the store holds anyway.
// So a process keeps them only for the objects that were used last (docs/adr/0046).
#pragma once

#include "config/api/object.hpp"

#include <list>
#include <memory>

namespace troupe::client {

/// All that is needed to make an object again, if it was parsed from its body.
struct packed_object {
  packed_object() = default;
  explicit packed_object(const api::object& o)
      : body(o.body), version(o.meta.version), cause(o.cause) {}
  /// Parses the metadata, at each call.
  [[nodiscard]] api::object_ptr unpack() const;

  shared_bytes body;
  revision version{};
  cause_id cause{};
};

/// One version of an object. Any thread may use it.
class shelved {
public:
  /// So many objects of a process stay parsed. Beyond that, so does one that somebody holds, or of
  /// which somebody holds a view.
  static constexpr std::size_t most_parsed = 20'000;

  /// `packable`: `o` was parsed from its body, and may be dropped and parsed again.
  shelved(api::object_ptr o, bool packable);
  shelved(const shelved&) = delete;
  shelved& operator=(const shelved&) = delete;
  ~shelved();

  /// The same pointer for as long as anybody holds it, with room for views if it is packable.
  [[nodiscard]] api::object_ptr get();

private:
  void enlist();
  /// The object, which is packed from now on; null: it is in use.
  api::object_ptr give_up();

  packed_object packed_;
  api::object_ptr object_; // null: it is packed
  std::list<shelved*>::iterator place_;
  const bool packable_;
  bool listed_ = false; // `place_` is valid; guarded by the list's lock
  bool used_ = false;   // since give_up() last looked
};

} // namespace troupe::client
