#include "actors/debug/replay/tape.hpp"

namespace troupe::debug {

void tape::write(const json& step) {
  auto line = line_of(step) + "\n";
  std::lock_guard guard{lock_};
  if (!runs_)
    return;
  text_.insert(text_.end(), line.begin(), line.end());
  if (text_.size() > room_) {
    runs_ = false;
    ended_ = "it grew faster than it was fetched";
  }
}

void tape::end(const std::string& why) {
  std::lock_guard guard{lock_};
  if (runs_.exchange(false))
    ended_ = why;
}

result<tape::piece> tape::read(std::uint64_t from) {
  constexpr std::ptrdiff_t most = 1 << 20;
  std::lock_guard guard{lock_};
  if (from < forgotten_ || from - forgotten_ > text_.size())
    return failure{.reason = reason::bad_request,
                   .message = "give as `from` the `next` of the last answer"};
  text_.erase(text_.begin(), text_.begin() + static_cast<std::ptrdiff_t>(from - forgotten_));
  forgotten_ = from;
  auto last = text_.begin() + std::min(most, std::ssize(text_));
  return piece{{text_.begin(), last}, last == text_.end() ? ended_ : ""};
}

} // namespace troupe::debug
