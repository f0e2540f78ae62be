#include "actors/controllers/action.hpp"

#include <algorithm>
#include <utility>

namespace troupe::control {
namespace {

std::size_t body_bytes(const action& a) {
  if (const auto* made = std::get_if<create>(&a))
    return made->body.size();
  if (const auto* changed = std::get_if<patch>(&a))
    return changed->body.size();
  const auto* replaced = std::get_if<replace>(&a);
  return replaced == nullptr ? 0 : replaced->body.size();
}

} // namespace

actions::actions(std::initializer_list<action> all) {
  for (const auto& a : all)
    push_back(a);
}

void actions::push_back(action a) {
  if (const auto* later = std::get_if<again>(&a)) {
    if (again_at_) {
      auto& known = std::get<again>(all_[*again_at_]).after;
      known = std::min(known, later->after);
      return;
    }
    again_at_ = all_.size();
  } else if (auto* said = std::get_if<emit>(&a)) {
    if (dropped_ || events_ >= most_events)
      return;
    ++events_;
    if (said->message.size() > longest_message) {
      said->message.resize(longest_message);
      said->message.shrink_to_fit();
    }
  } else if (full()) {
    dropped_ = true;
    return;
  } else {
    ++writes_;
    bytes_ += body_bytes(a);
  }
  all_.push_back(std::move(a));
}

void actions::append(actions more) {
  for (auto& a : more)
    push_back(std::move(a));
}

void actions::cut(std::size_t from) {
  auto before = std::exchange(*this, actions{});
  for (std::size_t i = 0; i < std::min(from, before.size()); ++i)
    push_back(std::move(before.all_[i]));
}

bool actions::operator==(const actions& other) const { return all_ == other.all_; }

target at(const resource& of, const api::metadata& meta) {
  return {.of = of, .ns = meta.ns, .name = meta.name, .uid = meta.uid, .version = std::nullopt};
}

target exactly(const resource& of, const api::metadata& meta) {
  return {.of = of, .ns = meta.ns, .name = meta.name, .uid = meta.uid, .version = meta.version};
}

api::owner controlled_by(const api::metadata& owner, std::string api_version, std::string kind) {
  return {.api_version = std::move(api_version),
          .kind = std::move(kind),
          .name = owner.name,
          .uid = owner.uid,
          .controller = true,
          .block_owner_deletion = true};
}

} // namespace troupe::control
