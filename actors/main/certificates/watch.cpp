#include "actors/main/certificates/watch.hpp"

#include "actors/main/certificates/disk.hpp"
#include "config/api/object.hpp"

#include <algorithm>

namespace troupe::renewal {

void journal::note(const checkup::findings& found) {
  constexpr std::size_t most_repairs = 100;
  const std::lock_guard guard{lock_};
  wrong_.clear();
  for (const auto& one : found)
    if (one.is != checkup::severity::repaired)
      wrong_.push_back(one);
    else if (repairs_.size() < most_repairs)
      repairs_.push_back(one);
}

checkup::findings journal::take() {
  const std::lock_guard guard{lock_};
  auto out = std::exchange(repairs_, {});
  out.insert(out.end(), wrong_.begin(), wrong_.end());
  return out;
}

watch::watch(std::vector<std::string> files, duration period, duration calm)
    : files_(std::move(files)), period_(period), calm_(calm) {}

result<void> watch::begin() {
  stamp_ = stamp_of(files_);
  on_disk_.clear();
  for (const auto& file : files_) {
    OR_RETURN(auto one, read_certificate(file));
    on_disk_.push_back(std::move(one));
  }
  in_use_ = on_disk_;
  publish();
  return {};
}

void watch::read_again() {
  if (auto stamp = stamp_of(files_); std::exchange(stamp_, stamp) == stamp)
    return;
  for (std::size_t i = 0; i < files_.size(); ++i)
    if (auto one = read_certificate(files_[i]); one && succeeds(*one, on_disk_[i]))
      on_disk_[i] = *one;
  publish();
}

void watch::publish() {
  std::string all;
  for (const auto& one : on_disk_)
    all += one.to_pem();
  pem_.set(std::move(all));
}

void watch::round(const std::vector<master_at>& masters, instant now, checkup::findings& told) {
  const auto answers = visit(masters, ca());
  auto before = std::exchange(off_, {});
  for (const auto& one : answers) {
    for (const auto& theirs : one.authorities)
      for (std::size_t i = 0; i < files_.size(); ++i)
        if (succeeds(theirs, on_disk_[i]))
          take_authority(files_[i], theirs, told);
    if (std::chrono::abs(one.skew) <= tolerated_skew)
      continue;
    auto was = before.find(one.master);
    const bool same =
      was != before.end() && std::chrono::abs(was->second.skew() - one.skew) <= tolerated_skew;
    off_[one.master] = same ? was->second : readings{now, now + one.skew};
  }
  answers_ = answers.size();
  last_round_ = now;
  read_again();
}

void watch::look(const surroundings& around, instant now, checkup::findings& told) {
  read_again();
  const bool calm = answers_ > 0 && off_.empty() && ca().valid_at(now) && around.linked;
  if (!last_round_ || now < *last_round_ || now - *last_round_ >= (calm ? calm_ : period_))
    round(around.masters, now, told);
  tell(told);
}

void watch::tell(checkup::findings& told) const {
  for (const auto& [master, read] : off_)
    told.push_back(skew_finding(master, read));
  for (std::size_t i = 0; i < files_.size(); ++i)
    if (in_use_[i].native() != on_disk_[i].native())
      return told.push_back({.reason = "RestartForRenewedCA",
                             .found = "the CA " + files_[i]
                                      + " is renewed, and this process still uses the one that is "
                                        "valid until "
                                      + api::format_time(in_use_[i].not_after()),
                             .fix = "restart it; pods go on meanwhile"});
}

duration watch::skew() const {
  if (off_.empty() || off_.size() < answers_)
    return {};
  return std::ranges::min_element(
           off_, {}, [](const auto& one) { return std::chrono::abs(one.second.skew()); })
    ->second.skew();
}

} // namespace troupe::renewal
