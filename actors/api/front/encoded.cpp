#include "actors/api/front/encoded.hpp"

namespace troupe::front {
namespace {

constexpr std::size_t most_known = 1024;
constexpr std::size_t most_bytes = 2U << 20;

} // namespace

shared_bytes encoded_events::get(const api::event& e, const pipeline::watch_plan& form, instant now,
                                 bool headers) {
  using kind = api::event::kind;
  auto make = [&] {
    ++made_;
    return pipeline::encode_event(e, form, now, headers);
  };
  if (e.what == kind::error || e.what == kind::bookmark || !e.of)
    return share(make()); // of one watch alone
  auto table = form.answer.transform == api::wanted::transform::table;
  key which{
    .body = e.of->body->data(),
    .of = form.of,
    .version = e.of->meta.version,
    .definition = form.definition,
    .what = e.what,
    .answer = form.answer,
    .headers = headers && table,
    .second =
      table ? std::chrono::duration_cast<std::chrono::seconds>(now.time_since_epoch()).count() : 0};
  auto& known = known_[which];
  auto out = known.lock();
  if (!out) {
    known = out = std::make_shared<const entry>(entry{make(), e.of, form.held});
    bytes_ += out->text.size();
    oldest_first_.push_back(out);
    make_room();
  }
  return {out, out->text};
}

void encoded_events::make_room() {
  while (oldest_first_.size() > most_known || (bytes_ > most_bytes && oldest_first_.size() > 1)) {
    bytes_ -= oldest_first_.front()->text.size();
    oldest_first_.pop_front();
  }
  if (known_.size() > most_known + 2 * swept_at_) {
    std::erase_if(known_, [](const auto& one) { return one.second.expired(); });
    swept_at_ = known_.size();
  }
}

} // namespace troupe::front
