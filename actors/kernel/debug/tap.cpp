#include "actors/kernel/debug/tap.hpp"

#include "actors/kernel/actor_inside.hpp"
#include "actors/kernel/process_registry.hpp"

namespace troupe::kernel {
namespace {

/// Of the message that this thread is letting through a tap.
thread_local const note* passing = nullptr; // NOLINT: per thread, for the extent of one call

} // namespace

caught_message caught_message::copy() const {
  return {caf::make_mailbox_element(element->sender, element->mid, {},
                                    element->copy_content_to_message()),
          cause, sender, sent};
}

tapping actor_core::inside::divert(caf::mailbox_element_ptr& message, kernel::process& in) {
  std::unique_lock guard{lock};
  if (!tapped)
    return tapping::none;
  if (passing && passing->message == message.get()) {
    waiting.fetch_add(1, std::memory_order_relaxed);
    if (in.tracer().recording())
      notes.push(*passing);
    passing = nullptr;
    return tapping::passed;
  }
  auto to = tapped;
  bool first = to->caught.empty();
  bool ends = message->content().match_elements<caf::exit_msg>();
  if (ends) {
    to->leaving = true;
  } else {
    const auto& thread = trace::this_thread();
    caught_message m{.cause = thread.cause, .sent = in.now().time_since_epoch().count()};
    if (thread.handling && thread.handling->of == &in.tracer())
      m.sender = thread.handling->path;
    if (auto timer = timers.extract(message.get())) {
      m.cause = timer.mapped();
      m.sender = path;
    }
    m.element = std::move(message);
    to->caught.push_back(std::move(m));
  }
  guard.unlock();
  if (first)
    to->wake();
  return ends ? tapping::none : tapping::caught;
}

result<std::unique_ptr<tap>> tap::open(process& in, const std::string& path,
                                       std::function<void()> wake) {
  caf::strong_actor_ptr address; // released outside of the registry's lock
  actor_core* core = nullptr;
  {
    auto& registry = in.inside();
    std::lock_guard lock{registry.mutex};
    if (auto found = registry.actors.find(path); found != registry.actors.end()) {
      address = found->second.address.lock();
      core = found->second.core;
    }
  }
  if (!core || !address)
    return failure{.reason = reason::not_found,
                   .message = "there is no actor " + path + " in " + in.name()};
  auto to = std::make_shared<diversion>();
  to->wake = std::move(wake);
  auto& inside = process::registry::inside_of(*core);
  std::lock_guard lock{inside.lock};
  if (inside.tapped)
    return failure{.reason = reason::conflict, .message = path + " is being debugged already"};
  inside.tapped = std::move(to);
  inside.unchecked = 0;
  return std::unique_ptr<tap>{new tap(std::move(address), *core)}; // NOLINT: private
}

tap::~tap() {
  auto& inside = process::registry::inside_of(core_);
  std::shared_ptr<diversion> closed; // released outside of the lock
  while (!closed) {
    for (auto& m : take())
      pass(std::move(m));
    std::lock_guard lock{inside.lock};
    if (inside.tapped->caught.empty()) {
      closed = std::exchange(inside.tapped, nullptr);
      inside.unchecked = room();
    }
  }
}

std::vector<caught_message> tap::take() {
  auto& inside = process::registry::inside_of(core_);
  std::lock_guard lock{inside.lock};
  return std::exchange(inside.tapped->caught, {});
}

envelope tap::envelope_of(const caught_message& m) const {
  return process::registry::inside_of(core_).envelope_of(core_, *m.element, m.cause, m.sender);
}

void tap::pass(caught_message m) {
  note n{.message = m.element.get(), .cause = m.cause, .sender = m.sender, .enqueued = m.sent};
  passing = &n;
  address_->enqueue(std::move(m.element), nullptr);
  passing = nullptr;
}

void tap::drop(caught_message m) {
  trace::scope cause{m.cause};
  process::registry::refuse(core_, *m.element,
                            {.reason = reason::unavailable,
                             .message = "the debugger dropped a message to " + core_.path()});
}

void tap::inject(caf::message content) {
  address_->enqueue(nullptr, caf::make_message_id(), std::move(content), nullptr);
}

bool tap::leaving() const {
  auto& inside = process::registry::inside_of(core_);
  std::lock_guard lock{inside.lock};
  return inside.ended || inside.tapped->leaving;
}

std::size_t tap::room() const { return core_.place().mailbox; }

} // namespace troupe::kernel
