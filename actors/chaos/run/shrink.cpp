#include "actors/chaos/run/shrink.hpp"

#include <algorithm>

namespace troupe::chaos {

fault_numbers faults_done(const outcome& of) {
  fault_numbers out;
  for (const auto& b : of.blows)
    if (b.skipped.empty())
      out.insert(b.number);
  return out;
}

bool broke(const outcome& in, std::string_view invariant) {
  return std::ranges::any_of(in.findings, [&](const finding& f) {
    return f.invariant == invariant && f.is == standing::broken;
  });
}

std::string numbers_text(const fault_numbers& numbers) {
  std::string out;
  for (auto n : numbers)
    out += (out.empty() ? "" : ",") + std::to_string(n);
  return out.empty() ? "none" : out;
}

shrinker::shrinker(fault_numbers failing, shrink_limits limits)
    : limits_(limits), at_first_(failing.size()), smallest_(std::move(failing)) {
  if (smallest_.size() > 2) { // a break ends the faults, so the last one is the first suspect
    split(2);
    candidates_.push_back({*smallest_.rbegin()});
    candidates_.emplace_back();
  } else {
    split(1);
  }
}

/// The candidates become smallest_ without one of its `parts`, or of more parts if all those are
/// known to be harmless. The earliest faults are left out first.
void shrinker::split(std::size_t parts) {
  const std::vector<std::uint32_t> all(smallest_.begin(), smallest_.end());
  candidates_.clear();
  for (parts_ = std::min(parts, all.size());; parts_ = std::min(2 * parts_, all.size())) {
    for (auto part = parts_; part-- > 0;) {
      auto rest = smallest_;
      for (auto i = part * all.size() / parts_; i < (part + 1) * all.size() / parts_; ++i)
        rest.erase(all[i]);
      if (!harmless_.contains(rest))
        candidates_.push_back(std::move(rest));
    }
    if (!candidates_.empty() || parts_ == all.size())
      return;
  }
}

std::optional<fault_numbers> shrinker::next() const {
  if (!minimal())
    return candidates_.back();
  return repeated_ < limits_.repeats ? std::optional{smallest_} : std::nullopt;
}

void shrinker::tell(bool broke_again) {
  ++trials_;
  if (minimal()) {
    ++repeated_;
    came_back_ += broke_again ? 1 : 0;
  } else if (broke_again) {
    tried_ = 0;
    smallest_ = std::move(candidates_.back());
    split(std::max<std::size_t>(parts_ - 1, 2));
  } else if (++tried_ >= limits_.tries) {
    tried_ = 0;
    harmless_.insert(std::move(candidates_.back()));
    candidates_.pop_back();
    if (candidates_.empty())
      split(parts_);
  }
}

std::string shrinker::summary() const {
  const auto left = smallest_.size();
  std::string out = "It breaks without any fault.";
  if (left > 0)
    out = std::to_string(left) + " of " + std::to_string(at_first_)
          + (at_first_ == 1 ? " fault" : " faults") + (left == 1 ? " is" : " are")
          + " enough: " + numbers_text(smallest_) + ".";
  if (!minimal())
    out += " Shrinking did not finish, so fewer may do.";
  else if (left > 1)
    out += " None of them can be left out.";
  if (repeated_ > 0)
    out += " The failure came back in " + std::to_string(came_back_) + " of "
           + std::to_string(repeated_) + (repeated_ == 1 ? " run." : " runs.");
  return out;
}

} // namespace troupe::chaos
