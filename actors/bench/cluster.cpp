#include "actors/bench/cluster.hpp"

#include <nlohmann/json.hpp>

#include <csignal>

namespace troupe::bench {
namespace {

constexpr duration prepare_within = 10min; // each step between two measurements
constexpr duration between_polls = 50ms;   // and four times as long as the last poll took
constexpr std::size_t preparing_clients = 64;
constexpr std::size_t connections_per_master = 32;
constexpr double quiet_cores = 0.3;

std::string node_object(std::uint64_t n) {
  const auto name = "node-" + std::to_string(n);
  const std::string room = R"({"cpu":"32","memory":"128Gi","pods":"110"})";
  return R"({"apiVersion":"v1","kind":"Node","metadata":{"name":")" + name
         + R"(","labels":{"kubernetes.io/os":"linux","kubernetes.io/hostname":")" + name
         + R"("}},"status":{"capacity":)" + room + R"(,"allocatable":)" + room
         + R"(,"conditions":[{"type":"Ready","status":"True","reason":"KubeletReady"}]}})";
}

/// A text at the top of a JSON object; empty if there is none.
std::string text_field(const std::string& body, const char* name) {
  const auto tree = nlohmann::json::parse(body, nullptr, false);
  const auto at = tree.find(name);
  return at != tree.end() && at->is_string() ? at->get<std::string>() : std::string{};
}

failure not_prepared(const std::string& what, const cluster::answer& last) {
  return {.reason = reason::unavailable,
          .message = what + ": not done within 10 minutes; last answer: "
                     + std::to_string(last.code) + " " + last.body.substr(0, 300)};
}

} // namespace

result<std::unique_ptr<cluster>> cluster::start(const options& with, patience& waiting,
                                                const std::optional<kubernetes_programs>& peer) {
  std::unique_ptr<cluster> out{new cluster{with, waiting}};
  CHECK_RETURN(out->boot(peer));
  return out;
}

result<void> cluster::boot(const std::optional<kubernetes_programs>& peer) {
  OR_RETURN(directory_, scratch::make(with_.directory + "/cluster"));
  const auto directory = directory_->path().string();
  OR_RETURN(plane_,
            peer ? start_kubernetes(*peer, directory, with_.now())
                 : start_troupe(with_.program, directory, with_.now(), node_kind::objects_only));
  OR_RETURN(api_, api_target::reach(*plane_, connections_per_master));
  for (std::size_t master = 0; master < plane_->api_ports.size(); ++master) {
    CHECK_RETURN(await(master, "/readyz"));
  }
  OR_RETURN(auto about, await(0, "/version"));
  version_ = text_field(about, "gitVersion") + (peer ? " on etcd " + peer->etcd_version : "");
  if (peer) {
    CHECK_RETURN(boot_controllers(*peer));
  }
  CHECK_RETURN(await(0, "/api/v1/namespaces/default/serviceaccounts/default"));
  return {};
}

/// The first master takes both leases before the others start, so that one master leads.
result<void> cluster::boot_controllers(const kubernetes_programs& peer) {
  const std::string leases = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/";
  CHECK_RETURN(start_controllers(*plane_, peer, 0));
  CHECK_RETURN(await(0, leases + "kube-controller-manager"));
  CHECK_RETURN(await(0, leases + "kube-scheduler"));
  for (std::size_t master = 1; master < plane_->api_ports.size(); ++master) {
    CHECK_RETURN(start_controllers(*plane_, peer, master));
  }
  return {};
}

result<cluster::answer> cluster::ask(std::size_t turn, http::request what, duration deadline) {
  struct coming {
    answer got;
    std::atomic<bool> there{false};
  };
  auto c = std::make_shared<coming>();
  api_->master(turn).send(std::move(what), deadline, [c](const result<http::response>& r) {
    c->got.code = r ? r->code : 0;
    if (!r)
      c->got.body = r.error().message;
    else if (r->body)
      c->got.body = *r->body;
    c->there = true;
  });
  CHECK_RETURN(waiting_.until([&] { return c->there.load(); }, deadline + 1min, "get an answer"));
  CHECK_RETURN(servers().check_running());
  return std::move(c->got);
}

result<std::string> cluster::await(std::size_t turn, const std::string& target,
                                   const std::function<bool(const std::string&)>& holds) {
  for (const auto end = steady() + prepare_within;;) {
    const auto from = steady();
    OR_RETURN(auto got, ask(turn, request_of(target)));
    if (got.code == 200 && (!holds || holds(got.body)))
      return std::move(got.body);
    if (steady() > end)
      return not_prepared("wait for " + target, got);
    CHECK_RETURN(waiting_.rest(between_polls + std::min<duration>(4 * (steady() - from), 2s)));
  }
}

void cluster::create(std::size_t turn, const std::string& collection, std::string body, finish to) {
  api_->send(turn, request_of(collection, std::move(body)), 201, std::move(to), 409);
}

result<void> cluster::run(std::uint64_t count, std::size_t clients, const operation& what,
                          duration limit) {
  auto done = run_all(count, clients, what, waiting_, limit);
  CHECK_RETURN(waiting_.rest(0ns));
  CHECK_RETURN(servers().check_running());
  if (done)
    return {};
  const bool late = done.error().reason == reason::timeout;
  const auto refusal = api_->last_refusal().substr(0, 300);
  return failure{.reason = done.error().reason,
                 .message = (late ? "the requests take too long" : "too many requests failed")
                            + (refusal.empty() ? "" : "; last refusal: " + refusal)};
}

result<void> cluster::have_namespace(const std::string& name) {
  if (!namespaces_.insert(name).second)
    return {};
  auto make = [this, name](std::size_t, std::uint64_t, finish to) {
    create(0, "/api/v1/namespaces", R"({"metadata":{"name":")" + name + "\"}}", std::move(to));
  };
  CHECK_RETURN(run(1, 1, make, prepare_within));
  for (std::size_t master = 0; master < plane_->api_ports.size(); ++master) {
    CHECK_RETURN(await(master, "/api/v1/namespaces/" + name + "/serviceaccounts/default"));
  }
  return {};
}

result<void> cluster::have_nodes(std::uint64_t count) {
  if (count <= nodes_)
    return {};
  const auto first = std::exchange(nodes_, count);
  auto make = [this, first](std::size_t client, std::uint64_t n, finish to) {
    create(client + n, "/api/v1/nodes", node_object(first + n), std::move(to));
  };
  CHECK_RETURN(run(count - first, preparing_clients, make, prepare_within));
  // Admission taints each new Node, and a controller takes that back.
  auto untainted = [](const std::string& list) {
    return list.find("node.kubernetes.io/not-ready") == std::string::npos;
  };
  CHECK_RETURN(await(0, "/api/v1/nodes/node-" + std::to_string(count - 1), untainted));
  CHECK_RETURN(await(0, "/api/v1/nodes", untainted));
  return {};
}

result<void> cluster::empty_out(const std::string& collection) {
  auto remove = request_of(collection + "?gracePeriodSeconds=0&propagationPolicy=Background");
  remove.method = "DELETE";
  for (const auto end = steady() + prepare_within;;) {
    OR_RETURN(auto removed, ask(0, remove, 2min));
    OR_RETURN(auto left, await(0, collection + "?limit=1"));
    if (left.find(R"("uid")") == std::string::npos)
      return {};
    if (steady() > end)
      return not_prepared("delete " + collection, removed);
    CHECK_RETURN(waiting_.rest(between_polls));
  }
}

result<void> cluster::start_over_in(const std::string& name_space) {
  if (const auto old = std::exchange(used_, name_space); !old.empty()) {
    CHECK_RETURN(drain());
    CHECK_RETURN(empty_out("/apis/apps/v1/namespaces/" + old + "/deployments"));
    CHECK_RETURN(empty_out("/apis/apps/v1/namespaces/" + old + "/replicasets"));
    CHECK_RETURN(empty_out("/api/v1/namespaces/" + old + "/pods"));
  }
  return have_namespace(name_space);
}

result<void> cluster::open_connections() {
  CHECK_RETURN(drain());
  const auto all = connections_per_master * plane_->api_ports.size();
  auto touch = [this](std::size_t client, std::uint64_t, finish to) {
    api_->send(client, request_of("/version"), 200, std::move(to));
  };
  return run(all, all, touch, prepare_within);
}

result<void> cluster::drain() {
  return waiting_.until([&] { return api_->under_way() == 0; }, 1min, "wait for the last requests");
}

result<void> cluster::settle() {
  CHECK_RETURN(drain());
  const auto step = with_.window / 6;
  for (const auto end = steady() + with_.limit; steady() < end;) {
    const auto before = cpu_of(servers());
    CHECK_RETURN(waiting_.rest(step));
    if (1000 * (cpu_of(servers()) - before) < quiet_cores * milliseconds(step))
      return {};
  }
  with_.say("  the servers are still busy; measuring all the same");
  return {};
}

result<std::size_t> cluster::leader() {
  if (servers().system == "kubernetes")
    return std::size_t{0}; // see boot_controllers(); a program that loses its lease exits
  std::size_t found = 0;
  CHECK_RETURN(await(0, "/troupe/status", [&](const std::string& status) {
    const auto& all = servers().all;
    const auto at = std::ranges::find(all, text_field(status, "leader"), &member::name);
    found = static_cast<std::size_t>(at - all.begin());
    return at != all.end();
  }));
  return found;
}

void cluster::kill(std::size_t master) {
  auto& of = servers();
  const auto its = "-" + std::to_string(master + 1);
  for (auto i = std::ssize(of.all) - 1; i >= 0; --i) {
    if (!(of.all.begin() + i)->name.ends_with(its))
      continue;
    killed_.push_back(std::move(*(of.processes.begin() + i)));
    killed_.back().signal(SIGKILL);
    of.all.erase(of.all.begin() + i);
    of.processes.erase(of.processes.begin() + i);
    of.commands.erase(of.commands.begin() + i);
  }
}

} // namespace troupe::bench
