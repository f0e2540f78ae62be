#include "actors/chaos/agent/mail.hpp"

#include "actors/kernel/pool.hpp"

#include <caf/local_actor.hpp>

namespace troupe::chaos {
namespace {

using kernel::message_kind;

constexpr std::size_t most_held = 65'536; // beyond it the first in turn enters

/// Whether a broken link or a restart could lose it.
bool is_losable(const caf::mailbox_element& m, message_kind kind) {
  const auto& content = m.content();
  switch (kind) {
  case message_kind::ask: return true;
  case message_kind::answer:
    return !content.match_elements<caf::error>()
           && !content.match_elements<kernel::detail::job_done>();
  case message_kind::tell: // the end of a link is not scheduled, as all actors are
    return m.sender && dynamic_cast<caf::local_actor*>(m.sender->get()) == nullptr;
  case message_kind::own: break;
  }
  return false;
}

caf::mailbox_element_ptr lost_answer(caf::message_id response) {
  return caf::make_mailbox_element(
    nullptr, response, {},
    caf::make_message(
      kernel::to_error({.reason = reason::timeout, .message = "a fault lost the answer"})));
}

} // namespace

faulty_mail::~faulty_mail() {
  keep({}, {});
  for (auto& [when, m] : held_)
    tap_->pass(std::move(m.message));
}

void faulty_mail::keep(std::vector<fault> in_force, instant now) {
  faults_ = std::move(in_force);
  free_at_ = {};
  std::map<std::uint64_t, held> in_order;
  for (auto& [when, m] : std::exchange(held_, {}))
    in_order.emplace(when.second, std::move(m));
  for (auto& [number, m] : in_order)
    hold(number, std::move(m), now);
}

void faulty_mail::hold(std::uint64_t number, held m, instant now) {
  duration delay{};
  duration pace{};
  bool paused = false;
  for (const auto& f : faults_) {
    if (!f.message_type.empty() && f.message_type != m.about.type)
      continue;
    paused |= f.kind == fault_kind::pause_actor;
    if (f.kind == fault_kind::slow_actor)
      pace += f.by;
    if (f.kind == fault_kind::delay_messages
        && (!f.message_type.empty() || m.about.kind != message_kind::own))
      delay += f.by;
  }
  auto due = paused ? instant::max() : m.came + delay;
  if (!paused && pace > 0s) {
    due = std::max({due, now, free_at_});
    free_at_ = due + pace;
  }
  held_.emplace(turn{due, number}, std::move(m));
}

bool faulty_mail::strikes(const fault& f, const held& m) {
  auto meant = f.message_type.empty() ? is_losable(*m.message.element, m.about.kind)
                                      : f.message_type == m.about.type;
  return meant && random_.chance(f.percent, 100);
}

void faulty_mail::arrive(held m) {
  auto now = m.came;
  bool asks = m.about.kind == message_kind::ask;
  if (asks && held_.size() >= tap_->room()) // as a full mailbox would
    return tap_->drop(std::move(m.message));
  for (const auto& f : faults_) {
    if (f.kind != fault_kind::drop_messages || !strikes(f, m))
      continue;
    if (m.about.kind != message_kind::answer || !f.message_type.empty())
      return tap_->drop(std::move(m.message));
    m.message.element = lost_answer(m.message.element->mid);
  }
  for (const auto& f : faults_) {
    if (f.kind != fault_kind::duplicate_messages || !strikes(f, m))
      continue;
    const auto& element = *m.message.element;
    if (!asks || !f.message_type.empty())
      hold(++last_, {m.message.copy(), m.about, now}, now);
    else if (element.sender)
      element.sender->enqueue(lost_answer(element.mid.response_id()), nullptr);
  }
  hold(++last_, std::move(m), now);
}

std::optional<instant> faulty_mail::go_on(instant now) {
  for (auto& m : tap_->take()) {
    auto about = tap_->envelope_of(m);
    arrive({std::move(m), std::move(about), now});
  }
  while (!held_.empty() && (held_.begin()->first.first <= now || held_.size() > most_held))
    tap_->pass(std::move(held_.extract(held_.begin()).mapped().message));
  if (held_.empty() || held_.begin()->first.first == instant::max())
    return std::nullopt;
  return held_.begin()->first.first;
}

} // namespace troupe::chaos
