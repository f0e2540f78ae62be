// The way from a request about a pod to the kubelet of its node.
#include "actors/api/auth/authorize.hpp"
#include "actors/api/front/pods.hpp"
#include "actors/api/front/state.hpp"

namespace troupe::front {
namespace {

api::request get(std::string resource, std::string ns, std::string name, api::user from) {
  api::request out;
  out.version = "v1";
  out.resource = std::move(resource);
  out.ns = std::move(ns);
  out.name = std::move(name);
  out.from = std::move(from);
  return out;
}

void ask(pointer self, api::request what, std::function<void(result<client::called>)> then) {
  self->ask(self->state.worker(), client::call{std::move(what)}, client::call_deadline)
    .then([then = std::move(then)](result<client::called> r) { then(std::move(r)); });
}

} // namespace

void with_target_of(pointer self, const api::request& what,
                    std::function<void(result<client::called>)> then, std::string options) {
  auto asks = get(what.resource, what.ns, what.name, what.from);
  asks.group = what.group;
  asks.version = what.version;
  asks.verb = what.verb;
  asks.subresource = what.subresource;
  asks.shown = what.shown;
  asks.trail = what.trail;
  asks.body = std::move(options);
  if (asks.verb != api::verb::get || !is_connect(what))
    return ask(self, std::move(asks), std::move(then));
  // a WebSocket comes by GET, and does all that a POST does: who only reads gets no shell
  auto creates = asks;
  creates.verb = api::verb::create;
  creates.trail = nullptr;
  ask(self, std::move(asks), [self, creates, then = std::move(then)](result<client::called> r) {
    if (!r || r->answer.code != 200)
      return then(std::move(r));
    ask(self, creates, then);
  });
}

void with_kubelet(pointer self, const std::string& node, const char* part,
                  std::function<void(result<std::shared_ptr<http::client>>)> then) {
  self
    ->ask(self->state.worker(), client::call{get("nodes", {}, node, authz::internal_user(part))},
          client::call_deadline)
    .then([self, node, then = std::move(then)](result<client::called> r) {
      auto find = [&]() -> result<std::shared_ptr<http::client>> {
        if (r && r->answer.code == 404)
          return failure{.reason = reason::internal, .message = "the node " + node + " is unknown"};
        if (!r || r->answer.code != 200) // it may be known a moment later
          return failure{.reason = reason::unavailable,
                         .message = "where the node " + node + " is cannot be read now"};
        OR_RETURN(auto at,
                  kubelet_of(nlohmann::json::parse(*r->answer.body, nullptr, false), node));
        auto kubelet =
          self->state.with.kubelet ? self->state.with.kubelet(at.host, at.port) : nullptr;
        if (!kubelet)
          return failure{.reason = reason::internal, .message = "this server reaches no kubelet"};
        return kubelet;
      };
      then(find());
    });
}

} // namespace troupe::front
