#include "actors/debug/gateway.hpp"

#include "actors/api/http/mapping.hpp"
#include "actors/debug/content.hpp"
#include "actors/debug/order.hpp"
#include "config/api/peek.hpp"
#include "config/codec/json.hpp"

#include <sstream>

namespace troupe::debug {
namespace {

constexpr duration picture_within = 2s;
constexpr duration order_within = 10s;
constexpr std::size_t most_processes = 50;      // in one picture
constexpr std::size_t most_gatherings = 32;     // of pictures, at once
constexpr std::size_t most_injected = 1U << 20; // bytes

struct gateway_state {
  gateway_state() = default;
  gateway_dependencies with;
  std::size_t gatherings = 0; // under way
};
using gateway_ptr = kernel::self_ptr<gateway_actor, gateway_state>;

/// One picture of the cluster while its parts come in.
struct gathering {
  http::responder to;
  std::size_t open = 0;
  std::map<std::string, std::string> pictures; // by process, as they came
  std::map<std::string, std::string> missing;  // by process: why
  std::vector<std::string> more;
  storage::members_listed members;
};

void answer_json(const http::responder& to, std::string text) {
  to.answer({.code = 200,
             .fields = {{"Content-Type", "application/json"}, {"Cache-Control", "no-store"}},
             .body = share(std::move(text) + "\n")});
}

/// This one and all that it has had a link with: masters first, then by name.
std::vector<std::string> known_processes(gateway_ptr self) {
  std::set<std::pair<bool, std::string>> sorted{{false, self->process().name()}};
  const auto& with = self->state.with;
  for (const auto& [name, link] : kernel::by_process(*with.links, with.is_master))
    sorted.emplace(link.peer.role != kernel::role::master, name);
  std::vector<std::string> out;
  out.reserve(sorted.size());
  for (const auto& [is_node, name] : sorted)
    out.push_back(name);
  return out;
}

result<void> check_known(const std::vector<std::string>& known, const std::string& process) {
  if (std::ranges::find(known, process) == known.end())
    return failure{.reason = reason::not_found,
                   .message = "no process is called '" + process + "'; `troupe status` lists them"};
  return {};
}

agent_actor agent_of(gateway_ptr self, const std::string& process) {
  const auto& with = self->state.with;
  return with.links->import <agent_actor>(
    kernel::link_name_of(*with.links, with.is_master, process), agent_portal);
}

/// The leader's knowledge of each member, with what that one says of itself.
json raft_lane(const gathering& g) {
  std::uint64_t newest = 0;
  for (const auto& m : g.members.members)
    newest = std::max(newest, raw(m.index));
  auto rows = json::array();
  for (const auto& m : g.members.members) {
    json own;
    if (auto picture = g.pictures.find(m.name); picture != g.pictures.end())
      own = json::parse(api::peek_raw(picture->second, {"raft"}).value_or("null"));
    rows.push_back({{"name", m.name},
                    {"role", m.role},
                    {"term", own["term"]},
                    {"index", raw(m.index)},
                    {"lag", newest - raw(m.index)},
                    {"last_contact_ms", m.silent_ms < 0 ? json{} : json(m.silent_ms)},
                    {"sync", own["sync"]}});
  }
  return {{"term", raw(g.members.term)}, {"leader", g.members.leader}, {"members", rows}};
}

void part_came(gateway_ptr self, gathering& g) {
  if (--g.open > 0)
    return;
  --self->state.gatherings;
  auto missing = json::array();
  for (const auto& [name, why] : g.missing)
    missing.push_back({{"name", name}, {"why", why}});
  auto text = line_of({{"time", api::format_micro_time(self->now())},
                       {"missing", missing},
                       {"more", g.more},
                       {"raft", raft_lane(g)}});
  text.pop_back(); // the pictures go in without becoming trees
  text += R"(,"processes":[)";
  for (const auto& [name, picture] : g.pictures)
    text.append(text.back() == '[' ? "" : ",").append(picture);
  answer_json(g.to, text + "]}");
}

result<void> gather(gateway_ptr self, const http::target& asked, const http::responder& to) {
  auto names = known_processes(self);
  if (!asked.option("process").empty()) {
    auto known = std::exchange(names, {});
    std::istringstream list{std::string{asked.option("process")}};
    for (std::string name; std::getline(list, name, ','); names.push_back(name)) {
      CHECK_RETURN(check_known(known, name));
    }
  }
  if (self->state.gatherings >= most_gatherings)
    return failure{.reason = reason::too_many_requests,
                   .message = "list the actors: too many requests are under way; try again",
                   .retry_after_seconds = 1};
  ++self->state.gatherings;
  auto g = std::make_shared<gathering>(gathering{.to = to});
  if (names.size() > most_processes) {
    g->more.assign(names.begin() + most_processes, names.end());
    names.resize(most_processes);
  }
  g->open = names.size() + 1;
  for (const auto& name : names)
    self->ask(agent_of(self, name), question{std::string{actors_path}}, picture_within)
      .then([self, g, name](result<findings> r) {
        if (r && codec::validate_json(r->text))
          g->pictures[name] = std::move(r->text);
        else
          g->missing[name] = r ? "its answer is no JSON" : r.error().message;
        part_came(self, *g);
      });
  self->ask(self->state.with.replica, storage::list_members{}, picture_within)
    .then([self, g](const result<storage::members_listed>& r) {
      g->members = r.value_or({.term = self->state.with.leadership().term});
      part_came(self, *g);
    });
  return {};
}

result<void> pass_order(gateway_ptr self, const http::request& what, const http::responder& to) {
  OR_RETURN(auto o, read_order(what.target));
  if (what.body.size() > most_injected)
    return failure{.reason = reason::too_large, .message = "a message may have 1 MiB at most"};
  auto process = o.process.empty() ? self->state.with.leadership().leader_name : o.process;
  if (process.empty())
    return failure{.reason = reason::unavailable, .message = "no master leads now; try again"};
  CHECK_RETURN(check_known(known_processes(self), process));
  auto tried = std::string{name_of(o.what)} + " " + process + "/" + o.path + ": ";
  self->ask(agent_of(self, process), question{what.target, what.body}, order_within)
    .then([to, tried](result<findings> r) {
      if (r)
        return answer_json(to, std::move(r->text));
      to.answer(
        http::failure_response({.reason = r.error().reason, .message = tried + r.error().message}));
    });
  return {};
}

result<void> route(gateway_ptr self, const requested& m) {
  OR_RETURN(auto asked, http::parse_target(m.what->target));
  for (const auto& [name, value] : asked.query)
    if (!codec::is_utf8(name) || !codec::is_utf8(value))
      return failure{.reason = reason::bad_request, .message = "the query is not UTF-8"};
  bool looks = asked.path == actors_path;
  if (!looks && !asked.path.starts_with(debug_prefix))
    return failure{.reason = reason::not_found,
                   .message = "the server could not find the requested resource"};
  std::string method = looks ? "GET" : "POST";
  if (m.what->method != method)
    return failure{.reason = reason::method_not_allowed, .message = "this path takes " + method};
  return looks ? gather(self, asked, m.to) : pass_order(self, *m.what, m.to);
}

gateway_actor::behavior_type serve_cluster(gateway_ptr self, gateway_dependencies with) {
  self->state.with = std::move(with);
  return {[self](const requested& m) {
    if (auto taken = route(self, m); !taken)
      m.to.answer(http::failure_response(taken.error()));
  }};
}

} // namespace

kernel::child gateway_child(const gateway_dependencies& with,
                            const kernel::stable<gateway_actor>& as) {
  auto spawn = [with](const kernel::place& at) {
    return kernel::spawn<gateway_actor, gateway_state>(at, serve_cluster, with);
  };
  return {.name = "debug-gateway", .spawn = spawn, .slot = as.slot()};
}

} // namespace troupe::debug
