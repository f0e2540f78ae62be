// Writes down what an actor handles; of a controller also every call of its registration, with all
// that it got and gave. file.hpp has the format.
#pragma once

#include "actors/debug/replay/subjects.hpp"
#include "actors/debug/replay/tape.hpp"

namespace troupe::debug {

/// The registration that `make` makes, writing to `to` for as long as that runs.
control::registration recorded(const subject& make, control::dependencies with,
                               custom_kinds_ptr custom, const std::shared_ptr<tape>& to);

/// Listens to one path, from now until it is stopped. Of a controller it has the incarnations that
/// begin from now on: the caller restarts it.
class recording {
public:
  recording(kernel::process_ptr process, std::string path);
  recording(const recording&) = delete;
  recording& operator=(const recording&) = delete;
  ~recording() { stop(); }

  void stop();
  bool runs() const { return process_ != nullptr; }
  /// As tape::read.
  result<tape::piece> read(std::uint64_t from);

private:
  kernel::process_ptr process_; // null: stopped
  std::string path_;
  std::shared_ptr<tape> tape_ = std::make_shared<tape>();
};

} // namespace troupe::debug
