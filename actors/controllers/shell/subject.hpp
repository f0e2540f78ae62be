// The object that a key stands for, and how its deletion can end while it is set aside.
#pragma once

#include "actors/controllers/shell/registration.hpp"

namespace troupe::control {

struct key_subject {
  resource of{};
  api::object_ptr object{}; // null: it is gone, or the key stands for no single object
};
key_subject subject_of(const registration& what, const cache& known, const std::string& key);

/// Takes the controller's finalizer off an object that is being deleted; nothing: it has none, or
/// is not being deleted.
std::optional<patch> without_finalizer(const registration& what, const resource& of,
                                       const api::metadata& meta);
/// The same for the subject and the pods that it controls.
[[nodiscard]] actions let_go(const registration& what, const cache& known, const key_subject& who);

} // namespace troupe::control
