#include "actors/main/commands/cluster.hpp"

#include "actors/main/join/enter.hpp"
#include "actors/main/master/masters.hpp"
#include "config/base/process_names.hpp"
#include "config/kubeconfig/user.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <optional>
#include <utility>

namespace troupe::program {

using nlohmann::json;

namespace {

/// What a master's status says of a lost majority; empty: it reaches one.
std::string lost_majority(const json& told) {
  const auto own = told.value("name", "");
  const auto leader = told.value("leader", "");
  const auto links = told.value("links", json::array());
  std::size_t voters = 0;
  std::size_t reached = 0;
  std::string silent;
  for (const auto& m : told.value("masters", json::array())) {
    const auto name = m.value("name", "");
    const bool heard = name == own || std::ranges::any_of(links, [&](const json& link) {
      return link.value("peer", "") == name && link.value("up", false);
    });
    if (heard && name == leader)
      return {};
    if (!m.value("voter", false))
      continue;
    ++voters;
    if (heard)
      ++reached;
    else
      silent += (silent.empty() ? "" : ", ") + name + " (" + m.value("address", "") + ")";
  }
  if (silent.empty() || 2 * reached > voters)
    return {};
  return "there is no majority: the master " + own + " reaches " + std::to_string(reached) + " of "
         + std::to_string(voters) + " voters. Unreachable: " + silent
         + ". Start them, or fix the network; if they are lost for good, stop this master and run "
           "`troupe member recover`";
}

} // namespace

result<cluster_client> cluster_client::open(const common_options& common) {
  OR_RETURN(auto out, open_masters(common));
  CHECK_RETURN(out.check_majority());
  return out;
}

result<void> cluster_client::check_majority() const {
  if (no_majority_.empty())
    return {};
  return failure{.reason = reason::unavailable, .message = no_majority_};
}

result<cluster_client> cluster_client::open_masters(const common_options& common) {
  cluster_client out;
  auto started_here = up::load_state(common.data_dir + "/up.json");
  if (!started_here && !join::is_member(common.data_dir))
    return std::move(started_here).error();
  OR_RETURN(auto access, kubeconfig::load(common.data_dir + "/kubeconfig"));
  CHECK_RETURN(out.reach(access));
  if (started_here)
    out.state_ = std::move(*started_here);
  else
    CHECK_RETURN(out.discover(common.data_dir));
  return out;
}

result<cluster_client> cluster_client::of_kubeconfig(const std::string& file) {
  cluster_client out;
  OR_RETURN(auto access, kubeconfig::load_as_user({file}));
  CHECK_RETURN(out.reach(access));
  return out;
}

result<void> cluster_client::reach(const kubeconfig::access& as) {
  OR_RETURN(auto server, kubeconfig::parse_server(as.server));
  host_ = server.host;
  port_ = server.port;
  server_name_ = as.server_name;
  token_ = as.token;
  OR_RETURN(auto tls, pki::tls_context::client({.certificate_pem = as.certificate_pem,
                                                .key_pem = as.key_pem,
                                                .ca_pem = as.ca_pem,
                                                .check = pki::peer_check::required}));
  tls_ = std::move(tls);
  return {};
}

result<void> cluster_client::discover(const std::string& data_dir) {
  auto status = api("/troupe/status");
  if (!status && http_code(status.error().reason) >= 500) { // nobody may hold a virtual IP
    const auto own = join::own_settings<settings::master>({.data_dir = data_dir});
    if (!own)
      return std::move(status).error();
    const auto& bound = own->bind_address;
    host_ = bound == "0.0.0.0" ? "127.0.0.1" : bound == "::" ? "::1" : bound;
    port_ = own->api_port;
    server_name_ = "kubernetes"; // in every master's certificate
    stand_in_ = "https://" + (host_.find(':') == std::string::npos ? host_ : "[" + host_ + "]")
                + ":" + std::to_string(port_);
    clients_.clear();
    if (auto here = api("/troupe/status"))
      status = std::move(here);
  }
  OR_RETURN(const auto told, std::move(status));
  state_.pid = up::elsewhere;
  for (const auto& m : told.value("masters", json::array()))
    state_.processes.push_back({.name = m.value("name", ""),
                                .kind = "master",
                                .pid = up::elsewhere,
                                .address = host_of(m.value("address", "")),
                                .port = told.value("api_port", std::uint16_t{6443})});
  auto nodes = api("/api/v1/nodes");
  if (!nodes || !stand_in_.empty())
    no_majority_ = lost_majority(told);
  if (!nodes)
    return no_majority_.empty() ? result<void>{nodes.error()} : result<void>{};
  for (const auto& n : nodes->value("items", json::array())) {
    auto name = n.at("metadata").value("name", "");
    up::process_state p{
      .name = process_of_node(name, find(name) != nullptr),
      .kind = "node",
      .pid = up::elsewhere,
      .address = {},
      .port = n.value(json::json_pointer("/status/daemonEndpoints/kubeletEndpoint/Port"),
                      std::uint16_t{10250})};
    for (const auto& a : n.value(json::json_pointer("/status/addresses"), json::array()))
      if (a.value("type", "") == "InternalIP" && p.address.empty())
        p.address = a.value("address", "");
    state_.processes.push_back(std::move(p));
  }
  return {};
}

const up::process_state* cluster_client::find(std::string_view name) const {
  auto found = std::find_if(state_.processes.begin(), state_.processes.end(),
                            [&](const auto& p) { return p.name == name; });
  return found == state_.processes.end() ? nullptr : &*found;
}

std::shared_ptr<http::client> cluster_client::client_of(const std::string& host,
                                                        std::uint16_t port) {
  auto& client = clients_[host + ":" + std::to_string(port)];
  if (!client) {
    http::client_settings s{.host = host, .port = port};
    if (host == host_ && port == port_)
      s.server_name = server_name_;
    client = std::make_shared<http::client>(s, tls_);
  }
  return client;
}

namespace {

/// A failure that says what a Status says.
failure failure_of(int code, const json& status) {
  auto text = status.is_object() ? status.value("message", "") : std::string{};
  return {.reason = reason_of(code),
          .message = text.empty() ? "HTTP code " + std::to_string(code) : text};
}

/// What the asking thread and the client's share about one stream.
struct following {
  std::mutex lock;
  std::condition_variable changed;
  int code = 0;
  std::string refusal; // the body of another code than 200
  std::uint64_t pieces = 0;
  bool given_up = false;
  std::optional<result<void>> ended;
};

} // namespace

result<void> cluster_client::stream(const up::process_state& of, const std::string& target,
                                    const std::function<bool(std::string_view)>& take,
                                    duration silent) {
  constexpr std::size_t longest_refusal = 64U << 10;
  auto f = std::make_shared<following>();
  http::listener follow;
  follow.on_head = [f](int code, const http::fields&) {
    std::lock_guard guard{f->lock};
    f->code = code;
  };
  follow.on_data = [f, take](std::string_view bytes) {
    std::lock_guard guard{f->lock};
    ++f->pieces;
    if (f->code == 200)
      return !f->given_up && take(bytes);
    f->refusal.append(bytes.substr(0, longest_refusal - f->refusal.size()));
    return true;
  };
  follow.on_end = [f](result<void> how) {
    std::lock_guard guard{f->lock};
    f->ended = std::move(how);
    f->changed.notify_all();
  };
  auto under_way =
    client_of(of.address, of.port)
      ->open({.method = "GET", .target = target, .fields = {}, .body = {}, .from = {}}, silent,
             std::move(follow));
  std::unique_lock guard{f->lock};
  for (std::uint64_t seen = 0; !f->ended;) {
    if (f->changed.wait_for(guard, silent, [&] { return f->ended.has_value(); }))
      break;
    if (std::exchange(seen, f->pieces) != f->pieces)
      continue;
    f->given_up = true; // `take` is not called any more
    guard.unlock();
    under_way.cancel();
    return failure{.reason = reason::timeout, .message = of.name + " sends nothing any more"};
  }
  if (f->code >= 300)
    return failure_of(f->code, json::parse(f->refusal, nullptr, false));
  return std::move(*f->ended);
}

result<json> cluster_client::ask(const std::string& host, std::uint16_t port, std::string method,
                                 const std::string& target, duration deadline, std::string body) {
  http::request what{.method = std::move(method), .target = target, .body = std::move(body)};
  if (!token_.empty() && host == host_ && port == port_)
    what.fields.add("Authorization", "Bearer " + token_);
  OR_RETURN(auto answer, client_of(host, port)->ask(std::move(what), deadline));
  auto tree = answer.body ? json::parse(*answer.body, nullptr, false) : json{};
  if (answer.code >= 300)
    return failure_of(answer.code, tree);
  if (tree.is_discarded())
    return failure{.reason = reason::internal, .message = "the answer of " + host + " is no JSON"};
  return tree;
}

result<json> cluster_client::get(const up::process_state& of, const std::string& target,
                                 duration deadline) {
  return ask(of.address, of.port, "GET", target, deadline);
}

result<json> cluster_client::post(const up::process_state& of, const std::string& target,
                                  duration deadline) {
  return ask(of.address, of.port, "POST", target, deadline);
}

result<json> cluster_client::api(const std::string& target, duration deadline) {
  return ask(host_, port_, "GET", target, deadline);
}

result<json> cluster_client::api_post(const std::string& target, std::string body,
                                      duration deadline) {
  return ask(host_, port_, "POST", target, deadline, std::move(body));
}

} // namespace troupe::program
