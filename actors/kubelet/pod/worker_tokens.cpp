// How a worker gets the tokens that its pod's volumes show, and keeps them fresh.
#include "actors/kubelet/pod/worker_state.hpp"
#include "actors/kubelet/requests.hpp"

namespace troupe::kubelet::work {

namespace {

void ask_for(pointer self, const token_wish& wish, std::function<void()> then) {
  auto& s = self->state;
  auto request = create_request(node_user(s.with->node->name),
                                {"", "serviceaccounts", s.spec.meta.ns, s.spec.service_account},
                                token_request_body(s.spec, wish));
  request.name = s.spec.service_account;
  request.subresource = "token";
  self->ask(s.with->api, client::call{std::move(request)}, client::call_deadline)
    .then([self, wish, then = std::move(then)](const result<client::called>& r) {
      auto failed = r ? failure_in(r->answer) : std::optional(r.error());
      auto& held = self->state.tokens[wish];
      auto now = self->now();
      auto made = failed ? result<held_token>{*failed} : read_token(r->answer, now);
      if (made)
        held = std::move(*made);
      else if (held.text.empty() || held.expires <= now)
        held = {.text = {}, .problem = made.error().message}; // else the old one does for now
      then();
    });
}

} // namespace

void fetch_tokens(pointer self, std::function<void()> then) {
  auto& s = self->state;
  auto wanted = wished_tokens(s.spec);
  std::erase_if(s.tokens, [&](const auto& held) { return !wanted.contains(held.first); });
  std::erase_if(wanted, [&](const token_wish& w) {
    auto held = s.tokens.find(w);
    return held != s.tokens.end() && !is_due(held->second, self->now());
  });
  in_turns(
    [self, due = std::vector(wanted.begin(), wanted.end())](std::size_t i,
                                                            const std::function<void()>& ended) {
      if (i < due.size())
        ask_for(self, due[i], ended);
      return i < due.size();
    },
    std::move(then));
}

} // namespace troupe::kubelet::work
