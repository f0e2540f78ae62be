// An object on which an actor's code throws is set aside: the actor goes on with all the others.
// This is the list of such objects, and what administrators are told of them: a line in the log, a
// Warning event `SetAside` for as long as it lasts, and a Normal event `Resumed` afterwards.
#pragma once

#include "actors/controllers/action.hpp"

#include <exception>
#include <map>

namespace troupe::control {

/// Runs `work`. Answers the text of the exception that it threw; nothing: it threw none.
template <class Work> std::optional<std::string> thrown_by(const Work& work) {
  try {
    work();
  } catch (const std::exception& e) {
    return std::string{e.what()};
  }
  return std::nullopt;
}

class aside_book {
public:
  aside_book() = default;
  /// `actor`: its path, as `troupe status` shows it.
  explicit aside_book(std::string actor) : actor_(std::move(actor)) {}

  /// Sets aside what `id` stands for, and logs it unless that reason was logged before. A null `o`:
  /// no object is known, so there is no Event.
  void note(const std::string& id, const resource& of, const api::object* o,
            const std::string& why);
  /// It is not set aside any more, if it was. `o`: the object as it is now; null: it is gone.
  void end(const std::string& id, const api::object* o);

  bool empty() const { return all_.empty(); }
  bool holds(const std::string& id) const { return all_.contains(id); }
  /// Whether this very version was set aside.
  bool holds(const std::string& id, revision version) const;
  /// The name of an object that is set aside and has this controller; nothing: there is none.
  std::optional<std::string> child_of(const std::string& uid) const;

  /// The Events that are due, at most 64 at a time: each once for a version, and again every 20
  /// minutes, since Events expire. `now`: of the steady clock.
  std::vector<emit> take(instant now);
  /// Makes all of them due: the ones taken so far may not have been written.
  void repeat();

private:
  struct entry {
    emit event; // without a uid: of no object
    revision version{};
    std::string controller; // uid
    std::optional<instant> told;
  };
  std::string actor_;
  std::map<std::string, entry> all_;
  std::vector<emit> resumed_;
};

} // namespace troupe::control
