#include "actors/controllers/shell/set_aside.hpp"

#include <algorithm>
#include <iostream>

namespace troupe::control {
namespace {

constexpr std::size_t asides_at_a_time = 64;
constexpr duration aside_again_after = 20min;

void log_aside(std::string line) {
  // Names and reasons are users' texts: only printable ASCII reaches the terminal.
  std::ranges::replace_if(
    line, [](unsigned char c) { return c < ' ' || c > '~'; }, '?');
  std::cerr << "troupe: " + line + "\n";
}

} // namespace

void aside_book::note(const std::string& id, const resource& of, const api::object* o,
                      const std::string& why) {
  constexpr std::size_t longest_reason = 600;
  emit said{.about = {}, .api_version = {}, .object_kind = {}, .reason = "SetAside", .message = {}};
  said.what = emit::kind::warning;
  said.message = actor_
                 + " cannot process this object and skips it: " + why.substr(0, longest_reason)
                 + ". Correct or delete the object; it is tried again when it changes.";
  auto line = actor_ + ": " + id + " failed and is skipped: " + why.substr(0, longest_reason);
  auto& known = all_[id];
  if (o != nullptr) {
    said.about = at(of, o->meta);
    said.api_version = o->api_version;
    said.object_kind = o->kind;
    line = o->kind + ' ' + (o->meta.ns.empty() ? "" : o->meta.ns + '/') + o->meta.name
           + " is set aside: " + said.message;
    const auto* owner = o->meta.controller();
    known.controller = owner == nullptr ? "" : owner->uid;
    if (std::exchange(known.version, o->meta.version) != o->meta.version)
      known.told.reset();
  }
  if (said == known.event)
    return;
  log_aside(std::move(line));
  known.event = std::move(said);
  known.told.reset();
}

void aside_book::end(const std::string& id, const api::object* o) {
  auto was = all_.extract(id);
  if (!was || o == nullptr || o->meta.uid != was.mapped().event.about.uid
      || resumed_.size() >= asides_at_a_time)
    return;
  auto& said = resumed_.emplace_back(std::move(was.mapped().event));
  said.what = emit::kind::normal;
  said.reason = "Resumed";
  said.message = actor_ + " processes this object again";
}

bool aside_book::holds(const std::string& id, revision version) const {
  auto found = all_.find(id);
  return found != all_.end() && found->second.version == version;
}

std::optional<std::string> aside_book::child_of(const std::string& uid) const {
  for (const auto& [id, one] : all_)
    if (one.controller == uid)
      return one.event.about.name;
  return std::nullopt;
}

std::vector<emit> aside_book::take(instant now) {
  auto out = std::exchange(resumed_, {});
  for (auto& [id, one] : all_) {
    if (out.size() >= asides_at_a_time)
      break;
    if (one.event.about.uid.empty() || (one.told && now - *one.told < aside_again_after))
      continue;
    one.told = now;
    out.push_back(one.event);
  }
  return out;
}

void aside_book::repeat() {
  for (auto& [id, one] : all_)
    one.told.reset();
}

} // namespace troupe::control
