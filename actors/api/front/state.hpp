// What the HTTP gateway's actor holds.
#pragma once

#include "actors/api/front/encoded.hpp"
#include "actors/api/front/front.hpp"
#include "actors/api/http/translate.hpp"
#include "actors/kernel/actor.hpp"

namespace troupe::front {

struct front_state {
  front_state() = default;
  front_dependencies with;
  std::size_t next = 0; // worker for the next request
  random_source random{0};
  encoded_events encoded; // for all watches
  bool founded = false;   // the cluster's default objects were seen

  const client::api_actor& worker() { return with.workers[next++ % with.workers.size()]; }
};

struct watching;
using watching_ptr = std::shared_ptr<watching>;
/// The client of a watch reads again. The gateway tells it to itself.
struct drained {
  using local_only = void;
  watching_ptr what;
};
/// A client is connected with a container: may it still be? The gateway tells it to itself.
struct session {
  api::request what;
  http::request handshake;
  http::responder to;
  observed_ptr seen;
  std::string pod_uid;                 // empty: it is not with one pod alone
  http::translation_ptr translation{}; // null: the client speaks as the runtime does
};
using session_ptr = std::shared_ptr<session>;
struct look_again {
  using local_only = void;
  session_ptr of;
  http::duplex client;
};
using front_interface = front_actor::extend<proto::tell<drained>, proto::tell<look_again>>;
using pointer = kernel::self_ptr<front_interface, front_state>;

/// Somebody wants a path that is no resource.
api::request path_request(const http::request& what, const api::user& who, api::credentials shown);
/// Asks a worker who that is, and whether a rule lets them (nonResourceURLs).
void judge_path(pointer self, api::request asks, std::function<void(result<client::called>)> then);
/// Serves the page to a caller who has its rights, and refuses others. (page_gate.cpp)
void serve_page(pointer self, const page_entry& page, http::request what, const api::user& who,
                const http::responder& to);

/// Streams a watch to the client. (watch.cpp)
void serve_watch(pointer self, api::request what, const observed_ptr& seen, http::responder to);
/// Hands over what there was no room for, then asks for more.
void go_on(pointer self, const watching_ptr& w);

/// Asks who the kubelet of a node is; fails when it cannot be reached at all. `part` names the
/// caller among the cluster's own users. (kubelet.cpp)
void with_kubelet(pointer self, const std::string& node, const char* part,
                  std::function<void(result<std::shared_ptr<http::client>>)> then);
/// Asks for what a request to a subresource means, for who may make it: a pod, or where a proxied
/// request goes. `options`: of a connection that begins, for admission. (kubelet.cpp)
void with_target_of(pointer self, const api::request& what,
                    std::function<void(result<client::called>)> then, std::string options = {});

/// Asks who may and what is meant: refuses the session, or calls `then` with the answer.
/// (connect.cpp)
void begin(pointer self, const session_ptr& s, std::function<void(std::string_view)> then);
void fail(const session_ptr& s, const failure& why);

/// Connects the client with a container or its ports by way of the pod's node: exec, attach,
/// portforward. `handshake`: the request as it came, without a body. (connect.cpp)
void serve_connect(pointer self, api::request what, http::request handshake,
                   const observed_ptr& seen, http::responder to);
bool is_connect(const api::request& what);
/// The client speaks with the kubelet from now on, or with whom that one connects it.
void hand_over(pointer self, const session_ptr& s, const std::shared_ptr<http::client>& kubelet);
void go_on(pointer self, const look_again& m);

/// Passes a request to .../proxy/... on by way of a node. `asked`: the request as it came.
/// (proxied.cpp)
void serve_proxied(pointer self, api::request what, http::request asked, const observed_ptr& seen,
                   const http::responder& to);

/// Passes a request on to the server of an APIService, and takes `what` for that. False: it is for
/// none. (aggregated.cpp)
bool serve_aggregated(pointer self, http::request& what, const api::user& who,
                      const http::responder& to);

/// Streams a container's log from the pod's node. (logs.cpp)
void serve_logs(pointer self, api::request what, const std::string& target,
                const observed_ptr& seen, http::responder to);

} // namespace troupe::front
