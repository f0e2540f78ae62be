// A script, word by word, for the two interpreters. Throws std::invalid_argument.
#pragma once

#include <stdexcept>
#include <string>
#include <vector>

namespace troupe::netd::packets {

class words {
public:
  /// Each character of `alone` is a word of its own.
  words(std::string_view text, std::string_view alone) {
    bool within = false;
    for (const char c : text) {
      const bool single = alone.find(c) != std::string_view::npos;
      if (single || (c != ' ' && !within))
        all_.emplace_back();
      if (single || c != ' ')
        all_.back().push_back(c);
      within = !single && c != ' ';
    }
  }

  bool ended() const { return at_ == all_.size(); }
  std::string_view peek() const { return ended() ? std::string_view{} : all_[at_]; }

  const std::string& next() {
    require(!ended(), "more words");
    return all_[at_++];
  }
  std::uint32_t number() { return static_cast<std::uint32_t>(std::stoul(next(), nullptr, 0)); }

  /// Takes the words of `phrase` if all of them come next.
  bool take(std::string_view phrase) {
    for (auto at = at_; at < all_.size(); ++at) {
      const auto blank = phrase.find(' ');
      if (all_[at] != phrase.substr(0, blank))
        break;
      if (blank == std::string_view::npos) {
        at_ = at + 1;
        return true;
      }
      phrase.remove_prefix(blank + 1);
    }
    return false;
  }
  void need(std::string_view phrase) { require(take(phrase), std::string{phrase}); }

  void require(bool holds, const std::string& wanted) const {
    if (holds)
      return;
    std::string near;
    for (auto i = at_ < 8 ? 0 : at_ - 8; i < all_.size() && i < at_ + 4; ++i)
      near.append(i == at_ ? " >>" : " ").append(all_[i]);
    throw std::invalid_argument{"expected " + wanted + " at" + near};
  }

private:
  std::vector<std::string> all_;
  std::size_t at_ = 0;
};

} // namespace troupe::netd::packets
