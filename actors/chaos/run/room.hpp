// The namespace of a run: troupe-chaos-ID.
//
// A run renews an annotation on it while it lives. A namespace whose annotation is long overdue
// belongs to a run that was killed, and the next run deletes it. A kept one has no annotation.
#pragma once

#include "actors/chaos/model/world.hpp"

namespace troupe::chaos {

class room {
public:
  static constexpr auto label = "troupe.io/chaos-run";         // the run's id
  static constexpr auto heartbeat = "troupe.io/chaos-renewed"; // a time
  static constexpr duration renewed_every = 1min;
  static constexpr duration abandoned_after = 15min; // with room for clocks that differ

  room(world& on, std::string id, bool keep) : world_(on), id_(std::move(id)), keep_(keep) {}

  std::string name() const { return "troupe-chaos-" + id_; }

  /// Deletes abandoned namespaces, and tells the name of each.
  void sweep(std::function<void(const std::string&)> deleted);
  /// Tries until is_open(), a refusal or close().
  void open();
  bool is_open() const { return state_ == state::open; }
  bool is_refused() const { return state_ == state::refused; }
  /// Tries until is_gone(), unless it is kept. Leaves a namespace alone that is not this run's.
  void close();
  bool is_gone() const { return !asking_ && !may_exist_; }
  /// Why the last try failed.
  const std::string& trouble() const { return trouble_; }

private:
  enum class state : std::uint8_t { opening, open, refused, closing };

  std::string path() const { return "/api/v1/namespaces/" + name(); }
  void await_account(int tries);
  void renew();
  void remove(bool deleted);

  world& world_;
  std::string id_;
  bool keep_;
  state state_ = state::opening;
  bool asking_ = false; // for its creation
  bool may_exist_ = false;
  std::string trouble_ = "no answer came";
};

} // namespace troupe::chaos
