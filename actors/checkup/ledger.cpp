#include "actors/checkup/ledger.hpp"

#include "config/base/printable.hpp"
#include "config/base/shorten.hpp"

#include <algorithm>
#include <cctype>

namespace troupe::checkup {
namespace {

constexpr std::size_t longest_text = 480; // two of them fit into an event's 1024 bytes
constexpr std::size_t longest_reason = 100;
constexpr const char* hangs_reason = "CheckHangs";
constexpr const char* failed_reason = "CheckFailed";

/// Findings quote file names and what programs print.
finding cleaned(finding one) {
  std::erase_if(one.reason, [](unsigned char c) { return c > 127 || std::isalnum(c) == 0; });
  one.reason = one.reason.empty() ? "Unnamed" : one.reason.substr(0, longest_reason);
  one.found = shortened(printable_line(one.found), longest_text);
  one.fix = shortened(printable_line(one.fix), longest_text);
  return one;
}

bool same_cause(const finding& a, const finding& b) {
  return a.is == b.is && a.reason == b.reason && a.found == b.found;
}

findings distinct(const std::string& check, findings found) {
  std::ranges::stable_partition(found, [](const finding& f) { return f.is == severity::unfit; });
  findings out;
  for (auto& raw : found) {
    auto one = cleaned(std::move(raw));
    if (std::ranges::any_of(out, [&](const finding& f) { return same_cause(f, one); }))
      continue;
    if (out.size() == most_findings) {
      out.push_back({severity::degraded, "TooManyFindings",
                     "the check " + check + " finds more than is shown",
                     "fix those that are shown"});
      break;
    }
    out.push_back(std::move(one));
  }
  return out;
}

void add_event(ledger& in, std::string reason, std::string message, bool warning, instant now) {
  auto old = std::ranges::find_if(in.events, [&](const event& e) {
    return e.reason == reason && e.message == message && e.warning == warning;
  });
  event one{0, std::move(reason), std::move(message), warning, now};
  if (old != in.events.end()) {
    one = std::move(*old);
    in.events.erase(old);
  } else {
    one.number = ++in.numbered;
  }
  one.last = now;
  ++one.count;
  if (in.events.size() == most_events) {
    auto sent = std::ranges::find_if(in.events, [](const event& e) { return e.sent == e.count; });
    in.events.erase(sent == in.events.end() ? in.events.begin() : sent);
  }
  in.events.push_back(std::move(one));
}

} // namespace

std::string text_of(const finding& one) {
  if (one.fix.empty())
    return one.found;
  return one.found + std::string{one.is == severity::repaired ? "; repaired: " : before_fix}
         + one.fix;
}

std::vector<std::string> note(ledger& in, const std::string& check, findings found, instant now) {
  found = distinct(check, std::move(found));
  std::vector<std::string> lines;
  std::erase_if(in.open, [&](const open_finding& old) {
    if (old.check != check
        || std::ranges::any_of(found, [&](const finding& f) { return same_cause(f, old.what); }))
      return false;
    lines.push_back("resolved: " + old.what.reason + ": " + old.what.found);
    add_event(in, old.what.reason + "Resolved", "resolved: " + old.what.found, false, now);
    return true;
  });
  for (auto& one : found) {
    auto old = std::ranges::find_if(
      in.open, [&](const open_finding& o) { return o.check == check && same_cause(o.what, one); });
    if (old != in.open.end()) {
      old->what = std::move(one);
      continue;
    }
    const bool lasts = one.is != severity::repaired;
    lines.push_back((lasts ? "problem: " : "repair: ") + one.reason + ": " + text_of(one));
    add_event(in, one.reason, text_of(one), lasts, now);
    if (lasts)
      in.open.push_back({check, std::move(one), now});
    else
      ++in.repairs;
  }
  std::ranges::stable_partition(in.open,
                                [](const open_finding& o) { return o.what.is == severity::unfit; });
  return lines;
}

std::vector<std::string> note_failure(ledger& in, const std::string& check, const finding& why,
                                      instant now) {
  findings kept{why};
  for (const auto& old : in.open)
    if (old.check == check && old.what.reason != hangs_reason && old.what.reason != failed_reason)
      kept.push_back(old.what);
  return note(in, check, std::move(kept), now);
}

finding check_hangs(const std::string& check) {
  return {severity::degraded, hangs_reason, "the check " + check + " does not return",
          "look for a stuck disk, mount or program (dmesg, ps); then restart this process"};
}

finding check_failed(const std::string& check, const std::string& error) {
  return {severity::degraded, failed_reason, "the check " + check + " failed: " + error,
          "if that names no cause on this machine, report it with `troupe support-bundle`"};
}

const event* next_unsent(const ledger& in) {
  auto found = std::ranges::find_if(in.events, [](const event& e) { return e.sent < e.count; });
  return found == in.events.end() ? nullptr : &*found;
}

void note_sent(ledger& in, const event& sent) {
  if (auto found = std::ranges::find(in.events, sent.number, &event::number);
      found != in.events.end())
    found->sent = sent.count;
}

} // namespace troupe::checkup
