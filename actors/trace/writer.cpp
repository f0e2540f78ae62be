#include "actors/trace/writer.hpp"

#include <algorithm>
#include <vector>

namespace troupe::traces {
namespace {

constexpr duration save_every = 1s;
constexpr duration try_again_after = 5s;
constexpr std::uint64_t patience = 4096; // records; who is further behind has given up

/// Whoever has this place in the ring is still at it.
bool is_coming(const kernel::trace::recorder::ring& ring, std::uint64_t position) {
  const auto& slot = ring.ring_slots[position & (ring.slots - 1)];
  return slot.sequence.load(std::memory_order_acquire) <= 2 * position + 1;
}

} // namespace

gatherer::gatherer(const kernel::trace::recorder::ring& from) : from_(from) {}

void gatherer::forget_numbers() {
  paths_.fill({});
  types_.fill({});
  known_since_ = position_;
}

std::uint32_t gatherer::path(builder& to, path_id id) {
  if (id == 0)
    return 0;
  auto& known = paths_[id % paths_.size()];
  if (known.of == 0 || known.key != id)
    known = {.key = id, .of = to.text(from_.path(id))};
  return known.of;
}

std::uint32_t gatherer::type(builder& to, const kernel::trace::type_mark& mark) {
  if (!mark.rtti)
    return to.text(name_of(mark));
  auto& known =
    types_[(reinterpret_cast<std::uintptr_t>(mark.rtti) >> 3) % types_.size()]; // NOLINT
  if (known.of == 0 || known.key != mark.rtti) {
    auto& name = names_[mark.rtti];
    if (name.empty())
      name = name_of(mark);
    known = {.key = mark.rtti, .of = to.text(name)};
  }
  return known.of;
}

void gatherer::add(builder& to, const kernel::trace::record& r) {
  row out{.id = r.id,
          .cause = r.cause,
          .enqueued = r.enqueued / 1000,
          .started = r.started / 1000,
          .ended = r.ended / 1000,
          .sender = path(to, r.sender),
          .receiver = path(to, r.receiver),
          .type = type(to, r.type),
          .object = to.text({r.object.data(), r.object_length}),
          .outcome = static_cast<std::uint8_t>(r.outcome)};
  auto more = parts_.take(r.id);
  if (!more)
    return to.add(out);
  out.asker = to.text(more->asker);
  if (raw(out.cause) == 0 && !more->causes.empty()) { // a batch that nobody sent
    out.cause = more->causes.front();
    more->causes.erase(more->causes.begin());
  }
  to.add(out, more->causes);
}

void gatherer::gather(builder& to, std::size_t most) {
  if (to.rows() == 0)
    forget_numbers();
  auto end = from_.end();
  if (auto begin = from_.begin(); begin > position_) {
    lost_ += begin - position_;
    position_ = begin;
  }
  kernel::trace::record r;
  for (; position_ < end && to.rows() < most; ++position_) {
    // A path's number may mean another path once the ring has turned over.
    if (position_ - known_since_ >= from_.slots)
      forget_numbers();
    if (!from_.read(position_, r)) {
      if (end - position_ < patience && is_coming(from_, position_))
        break;
      ++lost_;
    } else if (r.what == kernel::trace::record::kind::message) {
      add(to, r);
    } else {
      parts_.keep(from_, position_, r, 0);
    }
  }
  parts_.waiting(position_); // lets go of what its writer gave up
}

std::uint64_t gatherer::take_lost() { return std::exchange(lost_, 0); }

writer::writer(const kernel::trace::recorder::ring& from, std::string dir, const limits& with)
    : dir_(std::move(dir)), with_(with), gatherer_(from), builder_(from.process) {}

void writer::failed(const failure& why, instant now) {
  why_not_ = why.message;
  again_at_ = now + try_again_after;
  files_.reset(); // what is there is looked at again
  auto gone = builder_.rows() - saved_;
  lost_ += gone;
  unsaid_ += gone;
  builder_.clear();
  saved_ = 0;
}

bool writer::ready(instant now) {
  if (files_)
    return true;
  if (now < again_at_)
    return false;
  auto opened = segments::open(dir_, with_, now);
  if (!opened) {
    failed(opened.error(), now);
    return false;
  }
  files_.emplace(std::move(*opened));
  why_not_.clear();
  return true;
}

bool writer::is_due(instant now) const {
  return std::chrono::abs(now - saved_at_) >= save_every || gatherer_.lags();
}

void writer::write(instant now, bool all) {
  if (!ready(now))
    return;
  auto due = std::chrono::abs(now - saved_at_) >= save_every; // the clock may be set back
  // What comes meanwhile is left for the next time: others wait for this one to end.
  for (auto end = gatherer_.newest(); gatherer_.position() < end;) {
    gatherer_.gather(builder_, block_rows);
    auto lost = gatherer_.take_lost();
    lost_ += lost;
    unsaid_ += lost;
    if (builder_.rows() < block_rows)
      break;
    if (!close_block(now))
      return;
  }
  if (due && builder_.rows() - saved_ >= busy_rows)
    close_block(now);
  else if (all || due)
    save(now);
}

bool writer::close_block(instant now) {
  if (auto done = files_->append(builder_.encode(0, unsaid_), now); !done) {
    failed(done.error(), now);
    return false;
  }
  files_->trim(now);
  unsaid_ = 0;
  saved_ = 0;
  saved_at_ = now;
  builder_.clear();
  return true;
}

void writer::save(instant now) {
  saved_at_ = now;
  files_->trim(now);
  if (builder_.rows() == saved_)
    return;
  if (auto done = files_->append_recent(builder_.encode(saved_)); !done)
    return failed(done.error(), now);
  saved_ = builder_.rows();
}

void writer::finish(instant now) {
  write(now, true);
  if (files_ && builder_.rows() != 0)
    close_block(now);
}

} // namespace troupe::traces
