#include "actors/client/shelf.hpp"

#include "actors/client/kept_views.hpp"
#include "actors/client/wire.hpp"

#include <array>
#include <mutex>
#include <utility>

namespace troupe::client {
namespace {

/// Of all informers of the process. `lock` is taken before any of `guards`.
struct shelf {
  std::mutex lock;
  std::list<shelved*> parsed;        // the next to be packed comes first
  std::array<std::mutex, 61> guards; // of `object_` and `used_`; a prime: addresses are aligned
};

shelf& the_shelf() {
  static auto* const one = new shelf; // never destroyed: threads may outlive main()
  return *one;
}

std::mutex& guard_of(const shelved* one) {
  auto& all = the_shelf().guards;
  return all[std::hash<const shelved*>{}(one) % all.size()];
}

} // namespace

api::object_ptr packed_object::unpack() const { return read_object(body, version, cause); }

shelved::shelved(api::object_ptr o, bool packable)
    : packed_(*o)
    , object_(packable ? with_views(std::move(o)) : std::move(o))
    , packable_(packable) {
  if (packable_)
    enlist();
}

shelved::~shelved() {
  if (!packable_)
    return;
  auto& all = the_shelf();
  const std::lock_guard guard{all.lock};
  if (listed_)
    all.parsed.erase(place_);
}

api::object_ptr shelved::get() {
  if (!packable_)
    return object_;
  api::object_ptr out;
  {
    const std::lock_guard guard{guard_of(this)};
    used_ = true;
    if (object_)
      return object_;
    out = object_ = with_views(packed_.unpack());
  }
  enlist();
  return out;
}

api::object_ptr shelved::give_up() {
  const std::lock_guard guard{guard_of(this)};
  if (std::exchange(used_, false) || object_.use_count() > 1 || lends_views(object_))
    return nullptr;
  return std::exchange(object_, nullptr);
}

/// Looks at a few of the others, so a list that has grown too long shrinks with each newcomer.
void shelved::enlist() {
  std::array<api::object_ptr, 4> dropped; // freed without the lock
  auto& all = the_shelf();
  const std::lock_guard guard{all.lock};
  for (auto& one : dropped) {
    if (all.parsed.size() < most_parsed)
      break;
    auto* oldest = all.parsed.front();
    one = oldest->give_up();
    oldest->listed_ = one == nullptr;
    if (one)
      all.parsed.pop_front();
    else
      all.parsed.splice(all.parsed.end(), all.parsed, all.parsed.begin());
  }
  place_ = all.parsed.insert(all.parsed.end(), this);
  listed_ = true;
}

} // namespace troupe::client
