// Exec, attach and port-forward: the API finds the pod and who may; the conversation is between the
// client and the runtime on the pod's node, which speaks SPDY and older forms of WebSocket itself.
//
// A session lasts while its client may have it: every half minute the API is asked again, as for a
// new one, and whose credential or role ended, or whose pod is gone, is cut off.
#include "actors/api/front/pods.hpp"
#include "actors/api/front/proxied_target.hpp"
#include "actors/api/front/state.hpp"
#include "actors/api/http/handover.hpp"
#include "actors/api/http/mapping.hpp"
#include "actors/api/http/websocket.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::front {

namespace {

using nlohmann::json;

constexpr duration look_period = 30s;

/// The runtime speaks SPDY and older forms of WebSocket by itself.
http::translation_ptr translation_for(const http::fields& client, const std::string& subresource,
                                      const http::target& asked) {
  if (!http::websocket::is_asked(client))
    return nullptr;
  auto offered = http::websocket::offered(client);
  auto offers = [&](std::string_view protocol) {
    return std::ranges::count(offered, protocol) > 0;
  };
  if (subresource == "portforward")
    return offers(http::ports_protocol) ? http::translate_ports(client) : nullptr;
  if (!offers(http::command_protocol))
    return nullptr;
  auto terminal = asked.is_on("tty"); // has one output
  return http::translate_command(client, {.in = asked.is_on("stdin"),
                                          .out = asked.is_on("stdout"),
                                          .err = asked.is_on("stderr") && !terminal,
                                          .resize = terminal});
}

void with_pod(pointer self, const session_ptr& s, const json& pod) {
  auto ready = [&]() -> result<std::string> {
    OR_RETURN(auto asked, http::parse_target(s->handshake.target));
    OR_RETURN(auto path, connect_path(pod, s->what.subresource, asked));
    if (!s->handshake.fields.has("Upgrade"))
      return failure{.reason = reason::bad_request, .message = "Upgrade request required"};
    s->translation = translation_for(s->handshake.fields, s->what.subresource, asked);
    s->handshake.target = std::move(path);
    return node_of(pod);
  };
  auto node = ready();
  if (!node)
    return fail(s, node.error());
  s->handshake.fields = http::upgrade_fields(s->handshake.fields);
  s->pod_uid = uid_of(pod);
  with_kubelet(self, *node, "connect", [self, s](result<std::shared_ptr<http::client>> kubelet) {
    if (!kubelet)
      return fail(s, kubelet.error());
    hand_over(self, s, *kubelet);
  });
}

/// PodExecOptions and its kin, without their kind.
std::string connect_options(const session& s) {
  auto out = json::object();
  auto asked = http::parse_target(s.handshake.target).value_or({});
  if (s.what.subresource == "proxy") {
    out["path"] = split_proxied(s.handshake.target, !s.what.ns.empty()).path;
    asked.query.clear();
  }
  for (const auto& [name, value] : asked.query)
    if (name == "command")
      out[name].push_back(value);
    else if (name == "container")
      out[name] = asked.option(name);
    else if (name == "ports")
      out[name] = json::parse("[" + value.substr(0, value.find_first_not_of("0123456789,")) + "]",
                              nullptr, false);
  for (const char* stream : {"stdin", "stdout", "stderr", "tty"})
    if (asked.is_on(stream))
      out[stream] = true;
  if (out.contains("ports") && !out["ports"].is_array())
    out.erase("ports");
  return out.dump(-1, ' ', false, json::error_handler_t::replace);
}

/// Whether an answer says that the session is over; what says nothing about it does not.
bool ends(const result<client::called>& r, const std::string& pod_uid) {
  if (!r)
    return false;
  const auto& a = r->answer;
  if (a.code == 401 || a.code == 403 || a.code == 404)
    return true;
  return a.code == 200 && !pod_uid.empty()
         && is_over(json::parse(*a.body, nullptr, false), pod_uid);
}

} // namespace

void fail(const session_ptr& s, const failure& why) {
  s->seen->ended(http_code(why.reason));
  s->to.answer(http::to_http(api::status_of(why, s->what)));
}

void begin(pointer self, const session_ptr& s, std::function<void(std::string_view)> then) {
  auto go = [s, then = std::move(then)](const result<client::called>& r) {
    s->what.trail = nullptr; // of this decision; later ones are not told
    if (!r)
      return fail(s, r.error());
    if (r->answer.code != 200) {
      s->seen->ended(r->answer.code, &r->answer);
      return s->to.answer(http::to_http(r->answer));
    }
    then(*r->answer.body);
  };
  with_target_of(self, s->what, go, connect_options(*s));
}

void hand_over(pointer self, const session_ptr& s, const std::shared_ptr<http::client>& kubelet) {
  auto me = caf::actor_cast<front_interface>(self);
  http::hand_over(*kubelet, std::move(s->handshake), s->to, "error dialing backend",
                  {.begun =
                     [me, s](const http::duplex& client) {
                       s->seen->started(101);
                       kernel::tell(me, look_again{s, client});
                     },
                   .ended = [seen = s->seen](int code) { seen->ended(code); }},
                  s->translation);
}

bool is_connect(const api::request& what) {
  return what.group.empty() && what.resource == "pods"
         && (what.verb == api::verb::get || what.verb == api::verb::create)
         && (what.subresource == "exec" || what.subresource == "attach"
             || what.subresource == "portforward");
}

void serve_connect(pointer self, api::request what, http::request handshake,
                   const observed_ptr& seen, http::responder to) {
  auto s = std::make_shared<session>(session{.what = std::move(what),
                                             .handshake = std::move(handshake),
                                             .to = std::move(to),
                                             .seen = seen,
                                             .pod_uid = {}});
  begin(self, s,
        [self, s](std::string_view pod) { with_pod(self, s, json::parse(pod, nullptr, false)); });
}

void go_on(pointer self, const look_again& m) {
  if (m.client.gone())
    return;
  with_target_of(self, m.of->what, [self, m](const result<client::called>& r) {
    if (ends(r, m.of->pod_uid))
      return m.client.close();
    self->after(look_period, m);
  });
}

} // namespace troupe::front
