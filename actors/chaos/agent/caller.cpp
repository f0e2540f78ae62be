#include "actors/chaos/agent/caller.hpp"

#include "actors/client/steady.hpp"
#include "actors/kernel/links/names.hpp"

namespace troupe::chaos {
namespace {

constexpr duration link_patience = 150ms;
constexpr long most_knocks = 256; // at once

result<std::string> body_of(const result<http::response>& r) {
  if (!r)
    return r.error();
  if (r->code == 200 && r->body)
    return std::string{*r->body};
  return failure{.reason = r->code == 404 ? reason::not_found : reason::timeout,
                 .message = "its HTTPS answered " + std::to_string(r->code)};
}

} // namespace

void caller::call(callee whom, const order& what, duration deadline, heard then) {
  auto id = ++last_;
  auto& c = calls_[id] = {.whom = std::move(whom),
                          .text = text_of(what),
                          .until = client::steady(&self_) + deadline,
                          .then = std::move(then)};
  if (c.whom.https) {
    ++c.ways;
    self_.after(c.whom.https_only ? 0s : link_patience, resumed{[this, id] { knock(id); }});
  }
  if (c.whom.https_only)
    return;
  ++c.ways;
  auto role = c.whom.master ? kernel::role::master : kernel::role::node;
  self_
    .ask(links_.import <agent_actor>(kernel::link_name({c.whom.name, role}), agent_portal),
         debug::question{agent_path, c.text}, deadline)
    .then([this, id](result<debug::findings> r) {
      came(id, r ? result<std::string>{std::move(r->text)} : r.error());
      knock(id);
    });
}

/// Once for a call, if it is still open.
void caller::knock(std::uint64_t id) {
  auto found = calls_.find(id);
  if (found == calls_.end() || !found->second.whom.https)
    return;
  auto& c = found->second;
  auto at = *std::exchange(c.whom.https, std::nullopt);
  if (thread_.use_count() > 2 * most_knocks) // each has a client and a call
    return came(id, failure{.reason = reason::unavailable, .message = "too many are silent"});
  c.thread = thread_.lock();
  if (!c.thread) {
    auto made = tls_();
    if (!made)
      return came(id, failure{.reason = reason::unavailable, .message = made.error().message});
    context_ = std::move(*made);
    thread_ = c.thread = std::make_shared<io::threads>(1);
  }
  c.client = std::make_unique<http::client>(http::client_settings{.host = at.host, .port = at.port},
                                            context_, c.thread);
  auto actor = caf::actor_cast<resuming_actor>(self_.scheduled().ctrl());
  c.client->send({.method = "POST", .target = agent_path, .fields = {}, .body = c.text, .from = {}},
                 std::max<duration>(c.until - client::steady(&self_), 1ms),
                 [this, id, actor](const result<http::response>& r) {
                   kernel::tell(actor, resumed{[this, id, text = body_of(r)] { came(id, text); }});
                 });
}

void caller::came(std::uint64_t id, const result<std::string>& text) {
  auto found = calls_.find(id);
  if (found == calls_.end())
    return;
  auto& c = found->second;
  if (text) {
    auto told = read_report(*text);
    if (!told || told->seen.name.empty() || told->seen.name == c.whom.name)
      return finish(id, told);
    return came(id, failure{.reason = reason::unavailable,
                            .message = told->seen.name + " answers at its address"});
  }
  if (text.error().reason == reason::not_found) // no such portal or page
    return finish(
      id, failure{.reason = reason::method_not_allowed,
                  .message = c.whom.name + " runs a Troupe without chaos faults; upgrade it"});
  if (c.why)
    c.why->message += "; " + text.error().message;
  else
    c.why = {.reason = reason::unavailable,
             .message = c.whom.name + " does not answer: " + text.error().message};
  if (text.error().reason == reason::timeout)
    c.why->reason = reason::timeout;
  if (--c.ways == 0)
    finish(id, *c.why);
}

void caller::finish(std::uint64_t id, const result<agent_report>& with) {
  auto done = calls_.extract(id);
  done.mapped().then(with);
}

} // namespace troupe::chaos
