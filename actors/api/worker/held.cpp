#include "actors/api/worker/held.hpp"

#include "actors/api/auth/authorize.hpp"
#include "actors/api/worker/state.hpp"
#include "config/api/peek.hpp"

namespace troupe::api_worker {
namespace {

/// A create that waits.
struct held_create {
  api::request get; // of the object, in the client's form
  api::response first;
  instant until;
  std::function<void(api::response)> then;
  std::uint64_t subscription = 0;
};
using held_ptr = std::shared_ptr<held_create>;

std::optional<failure> failed_initialization(std::string_view body) {
  auto status = api::peek_raw(body, {"metadata", "initializers", "result"});
  if (!status)
    return std::nullopt;
  auto code = std::strtol(api::peek_text(*status, {"code"}).c_str(), nullptr, 10);
  return failure{.reason = reason_of(static_cast<int>(code), api::peek_text(*status, {"reason"})),
                 .message = "initialization failed: " + api::peek_text(*status, {"message"})};
}

/// Nothing: it still waits.
std::optional<result<void>> outcome_of(const storage::changes& news) {
  for (const auto& c : news.list) {
    if (!c->now)
      return failure{.message = "the object was deleted while it was being initialized"};
    if (auto why = failed_initialization(c->now->value))
      return *why;
    if (pipeline::veil_of(c->now->value) == pipeline::veil::none)
      return result<void>{};
  }
  return std::nullopt;
}

failure still_pending() {
  return {.reason = reason::timeout,
          .message = "Timeout: the object is stored, and still waits for those in its "
                     "metadata.initializers.pending"};
}

void release(pointer self, const held_ptr& h, const result<void>& how) {
  self->tell(self->state.with.hub, storage::unfollow{h->subscription});
  if (!how)
    return h->then(api::status_of(how.error(), h->get));
  run_request(self, h->get, client::call_deadline, [h](settled s) {
    auto now = std::get<api::response>(std::move(s));
    if (now.code != 200)
      return h->then(h->first);
    now.code = h->first.code;
    now.warnings = h->first.warnings;
    h->then(std::move(now));
  });
}

void await_initializers(pointer self, const held_ptr& h) {
  auto wait = std::min<duration>(h->until - self->now(), client::heartbeat);
  if (wait <= 0s)
    return release(self, h, still_pending());
  self
    ->ask(self->state.with.hub, storage::next_changes{h->subscription, wait},
          wait + client::call_deadline)
    .then([self, h](const result<storage::changes>& news) {
      if (!news)
        return release(self, h, still_pending());
      auto how = outcome_of(*news);
      how ? release(self, h, *how) : await_initializers(self, h);
    });
}

} // namespace

void after_uninitialized(pointer self, const api::request& what, const store::operation& put,
                         api::response answer, std::function<void(api::response)> then) {
  api::request own{.group = what.group,
                   .version = what.version,
                   .resource = what.resource,
                   .ns = what.ns,
                   .name = api::peek_text(put.value, {"metadata", "name"}),
                   .answer = what.answer,
                   .from = authz::internal_user("initializers")};
  if (failed_initialization(put.value) && what.verb != api::verb::remove) {
    own.verb = api::verb::remove;
    own.options.grace = 0;
    own.options.precondition_uid = api::peek_text(put.value, {"metadata", "uid"});
    return run_request(self, own, client::call_deadline,
                       [answer, then](const settled&) { then(answer); });
  }
  // the cluster's own parts name no timeout, and cannot wait
  if (answer.code != 201 || !what.subresource.empty() || what.options.uninitialized
      || what.options.timeout == 0s)
    return then(std::move(answer));
  auto h = std::make_shared<held_create>(
    held_create{own, std::move(answer), self->now() + most_held, std::move(then)});
  self
    ->ask(self->state.with.hub, storage::follow{put.key, true, h->first.version},
          client::call_deadline)
    .then([self, h](const result<storage::followed>& f) {
      if (!f)
        return h->then(api::status_of(still_pending(), h->get));
      h->subscription = f->subscription;
      await_initializers(self, h);
    });
}

} // namespace troupe::api_worker
