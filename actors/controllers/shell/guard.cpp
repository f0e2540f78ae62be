#include "actors/controllers/shell/guard.hpp"

#include "actors/client/steady.hpp"
#include "actors/kernel/actor.hpp"

namespace troupe::control {

void guard::open(kernel::actor_core& self, outbox::settings with) {
  self_ = &self;
  book_ = aside_book{self.path()};
  random_ = self.process().random(self.path());
  out_.open(self, std::move(with));
}

bool guard::attempt(const resource& of, const api::object& o, const std::function<void()>& work) {
  auto why = thrown_by(work);
  if (why)
    set_aside(of, o, *why);
  return !why;
}

void guard::set_aside(const resource& of, const api::object& o, const std::string& why) {
  book_.note(o.meta.uid, of, &o, why);
  since_[o.meta.uid] = {at(of, o.meta), client::steady(self_)};
}

bool guard::rests(const api::object& o) const {
  return book_.holds(o.meta.uid, o.meta.version)
         && client::steady(self_) - since_.at(o.meta.uid).second < rest;
}

void guard::resume(const api::object& o) {
  book_.end(o.meta.uid, &o);
  since_.erase(o.meta.uid);
}

void guard::keep_only(const std::function<api::object_ptr(const target&)>& find) {
  std::erase_if(since_, [&](const auto& one) {
    auto now = find(one.second.first);
    auto gone = !now || now->meta.uid != one.first;
    if (gone)
      book_.end(one.first, nullptr);
    return gone;
  });
}

void guard::report() {
  if (self_->fence())
    for (const auto& e : book_.take(client::steady(self_)))
      out_.record(e, random_);
}

bool is_lasting(const failure& why) {
  switch (why.reason) {
  case reason::conflict:
  case reason::not_found:
  case reason::gone:
  case reason::expired:
  case reason::timeout:
  case reason::unavailable:
  case reason::too_many_requests: return false;
  default: return true;
  }
}

} // namespace troupe::control
