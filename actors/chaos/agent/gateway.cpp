#include "actors/chaos/agent/gateway.hpp"

#include "actors/api/auth/authorize.hpp"
#include "actors/api/http/mapping.hpp"
#include "actors/chaos/agent/caller.hpp"
#include "actors/client/steady.hpp"
#include "config/api/hollow_label.hpp"
#include "config/base/process_names.hpp"

#include <nlohmann/json.hpp>

namespace troupe::chaos {
namespace {

using nlohmann::json;
using verb = order::verb;

constexpr duration nodes_fresh_for = 2s;   // and as much again for each 100 of them
constexpr duration nodes_patience = 200ms; // then the last list will do
constexpr duration look_within = 800ms;
constexpr duration order_within = 1500ms;
constexpr duration strike_within = 5s;
constexpr duration contend_for = 2s;   // with other orders for the majority
constexpr duration own_grace = 100ms;  // for an answer to leave this process before it dies
constexpr duration other_grace = 50ms; // or to come from another
constexpr duration grace_margin = 15ms;
constexpr std::size_t most_nodes = 500;       // in a survey
constexpr std::size_t most_with_actors = 100; // likewise
constexpr std::size_t most_requests = 64;     // under way

struct member : callee {
  bool votes = false;
};
using members = std::vector<member>;

struct gateway_state {
  gateway_state() = default;
  gateway_dependencies with;
  std::optional<caller> agents;
  random_source random{0};
  std::map<std::string, std::optional<kernel::endpoint>> nodes; // with their HTTPS
  std::optional<instant> listed;                                // when they last were
  bool listing = false;
  std::vector<std::function<void()>> await_list;
  std::shared_ptr<int> under_way = std::make_shared<int>(); // each request has a copy
};
using gateway_interface = gateway_actor::extend<proto::tell<resumed>>;
using gateway_ptr = kernel::self_ptr<gateway_interface, gateway_state>;

/// A request that is under way while a copy of this lives.
struct asker {
  http::responder to;
  std::shared_ptr<const std::shared_ptr<int>> counted; // gateway_state::under_way

  void refuse(const failure& why) const { to.answer(http::failure_response(why)); }
  void answer(const json& tree) const {
    to.answer({.code = 200,
               .fields = {{"Content-Type", "application/json"}, {"Cache-Control", "no-store"}},
               .body = share(tree.dump(-1, ' ', false, json::error_handler_t::replace) + "\n")});
  }
};

// -- who is there --------------------------------------------------------------------------------

/// From this master's own copy of the store, so it needs no leader.
void read_api(gateway_ptr self, api::request what, std::function<void(result<json>)> then) {
  what.version = "v1";
  what.options.version = revision{};
  what.from = authz::internal_user("chaos");
  self->ask(self->state.with.api, client::call{std::move(what)}, order_within)
    .then([then = std::move(then)](const result<client::called>& r) {
      if (!r)
        return then(failure{.reason = reason::unavailable, .message = r.error().message});
      auto tree = json::parse(r->answer.body ? *r->answer.body : "", nullptr, false);
      if (r->answer.code == 200 && tree.is_object())
        return then(std::move(tree));
      then(failure{.reason = r->answer.code == 404 ? reason::not_found : reason::unavailable,
                   .message = tree.is_object() ? tree.value("message", "") : "it cannot be read"});
    });
}

std::optional<kernel::endpoint> https_of(json& node) {
  const auto& port = node["status"]["daemonEndpoints"]["kubeletEndpoint"]["Port"];
  for (const auto& a : node["status"]["addresses"])
    if (a.value("type", "") == "InternalIP" && port.is_number_unsigned())
      return kernel::endpoint{a.value("address", ""), port.get<std::uint16_t>()};
  return std::nullopt;
}

void go_on_with_list(gateway_ptr self) {
  for (const auto& then : std::exchange(self->state.await_list, {}))
    then();
}

void list_nodes(gateway_ptr self) {
  self->state.listing = true;
  api::request what;
  what.verb = api::verb::list;
  what.resource = "nodes";
  what.options.label_selector = std::string{"!"} + api::hollow_label;
  read_api(self, std::move(what), [self](result<json> list) {
    auto& s = self->state;
    s.listing = false;
    if (list) {
      s.listed = client::steady(self);
      s.nodes.clear();
      for (auto& node : (*list)["items"])
        s.nodes[node["metadata"].value("name", "")] = https_of(node);
    }
    go_on_with_list(self);
  });
}

/// Masters first, each group by name. Nodes are those with a Node or with a link that stands.
members known_members(gateway_ptr self) {
  const auto& s = self->state;
  const auto masters = s.with.masters();
  std::map<std::string, member> all;
  auto add_node = [&](const std::string& node, const std::optional<kernel::endpoint>& https) {
    auto name =
      process_of_node(node, node == self->process().name()
                              || std::ranges::count(masters, node, &known_master::name) > 0);
    all[name] = {{name, https}};
  };
  for (const auto& link : s.with.links->status())
    if (link.up && link.peer.role == kernel::role::node)
      add_node(link.peer.name, std::nullopt);
  for (const auto& [name, https] : s.nodes)
    add_node(name, https);
  for (const auto& m : masters)
    all[m.name] = {{m.name, m.https, true}, m.votes};
  auto& own = all[self->process().name()];
  own = {{self->process().name(), std::nullopt, true}, own.votes || !own.master};
  members out;
  for (auto& [name, m] : all)
    out.push_back(std::move(m));
  std::ranges::stable_partition(out, &member::master);
  return out;
}

void with_members(gateway_ptr self, std::function<void(members)> then) {
  auto& s = self->state;
  auto fresh_for = nodes_fresh_for * static_cast<std::int64_t>(1 + s.nodes.size() / 100);
  if (s.listed && client::steady(self) < *s.listed + fresh_for)
    return then(known_members(self));
  s.await_list.emplace_back([self, then = std::move(then)] { then(known_members(self)); });
  self->after(nodes_patience, resumed{[self] { go_on_with_list(self); }});
  if (!s.listing)
    list_nodes(self);
}

result<member> member_named(const members& all, const std::string& name) {
  auto found = std::ranges::find(all, name, &member::name);
  if (found == all.end())
    return failure{.reason = reason::not_found,
                   .message = "no process is called '" + name + "'; `troupe status` lists them"};
  return *found;
}

// -- survey and heal -----------------------------------------------------------------------------

/// Of processes that have not answered yet.
picture silent_picture(const members& of) {
  picture out;
  for (const auto& m : of)
    out.processes.push_back({.name = m.name, .master = m.master, .silent = "it was not asked"});
  return out;
}

void note_look(seen_process& into, const result<agent_report>& r) {
  if (r)
    into = r->seen;
  else
    into.silent = r.error().message;
}

void survey(gateway_ptr self, members all, bool with_actors, const asker& by) {
  auto masters = static_cast<std::size_t>(std::ranges::count(all, true, &member::master));
  all.resize(std::min(all.size(), masters + most_nodes));
  auto seen = std::make_shared<picture>(silent_picture(all));
  auto open = std::make_shared<std::size_t>(all.size());
  for (std::size_t i = 0; i < all.size(); ++i)
    self->state.agents->call(all[i], {.actors = with_actors && i < most_with_actors}, look_within,
                             [=](const result<agent_report>& r) {
                               note_look(seen->processes[i], r);
                               if (--*open > 0)
                                 return;
                               auto leads = self->state.with.leadership();
                               seen->leader = leads.leader_name;
                               seen->term = raw(leads.term);
                               by.answer(json_of(*seen));
                             });
}

void heal(gateway_ptr self, members all, const std::string& only, const asker& by) {
  if (!only.empty()) {
    auto one = member_named(all, only);
    if (!one)
      return by.refuse(one.error());
    all = {*one};
  }
  auto told = std::make_shared<json>(json{{"healed", json::array()}, {"unreached", json::array()}});
  auto open = std::make_shared<std::size_t>(all.size());
  for (const auto& m : all)
    self->state.agents->call(
      m, {.what = verb::heal, .id = self->state.random()}, order_within,
      [told, open, by, name = m.name](const result<agent_report>& r) {
        if (!r)
          (*told)["unreached"].push_back({{"name", name}, {"why", r.error().message}});
        for (const auto& f : r.value_or({}).healed)
          (*told)["healed"].push_back(json_of(f));
        if (--*open == 0)
          by.answer(*told);
      });
}

// -- striking ------------------------------------------------------------------------------------

struct blow {
  fault what;
  asker by;
  member victim{};
  members voters{};
  instant give_up{};    // contending
  std::uint64_t id = 0; // of this attempt
};

void prepare(gateway_ptr self, blow b);

void refuse(const blow& b, const failure& why) {
  b.by.refuse({.reason = why.reason, .message = describe(b.what) + ": " + why.message});
}

void withdraw(gateway_ptr self, const blow& b) {
  self->state.agents->call(b.victim, {.what = verb::withdraw, .id = b.id}, order_within,
                           [](const result<agent_report>&) {}); // else it is forgotten soon
}

void deal(gateway_ptr self, const blow& b) {
  bool own = b.victim.name == self->process().name();
  self->state.agents->call(
    b.victim, {.what = verb::strike, .id = b.id, .grace = own ? own_grace : other_grace},
    strike_within, [self, b, own](const result<agent_report>& r) {
      if (!r)
        return refuse(b, r.error());
      auto answer = [b] { b.by.answer(json_of(b.what)); };
      if (own || r->begins_in == 0s)
        return answer();
      self->after(r->begins_in + grace_margin, resumed{answer});
    });
}

/// The voters while they answer.
struct roll_call {
  picture now;
  picture soon; // with the faults that others have prepared
  std::size_t open = 0;
  bool decided = false;
};

void decide(gateway_ptr self, const blow& b, roll_call& c) {
  auto may = check_majority(c.soon, b.what);
  if (c.decided || (!may && c.open > 0))
    return;
  c.decided = true;
  if (may)
    return deal(self, b);
  withdraw(self, b);
  if (!check_majority(c.now, b.what) || client::steady(self) >= b.give_up)
    return b.by.refuse(may.error());
  // The other order may give way as well: whoever comes back first has its turn.
  self->after(1ms * self->state.random.between(10, 200), resumed{[self, b] { prepare(self, b); }});
}

void guard_majority(gateway_ptr self, const blow& b) {
  auto c = std::make_shared<roll_call>(
    roll_call{silent_picture(b.voters), silent_picture(b.voters), b.voters.size()});
  decide(self, b, *c); // most faults need no roll call
  for (std::size_t i = 0; i < b.voters.size() && !c->decided; ++i)
    self->state.agents->call(b.voters[i], {}, order_within, [=](const result<agent_report>& r) {
      note_look(c->now.processes[i], r);
      auto& faults = (c->soon.processes[i] = c->now.processes[i]).faults;
      if (r)
        faults.insert(faults.end(), r->coming.begin(), r->coming.end());
      --c->open;
      decide(self, b, *c);
    });
}

void prepare(gateway_ptr self, blow b) {
  b.id = self->state.random();
  self->state.agents->call(b.victim, {.what = verb::prepare, .id = b.id, .of = b.what},
                           order_within, [self, b](const result<agent_report>& r) {
                             if (r)
                               return guard_majority(self, b);
                             if (r.error().reason != reason::timeout)
                               return refuse(b, r.error());
                             withdraw(self, b);
                             refuse(b, {.reason = reason::unavailable, // nothing was struck
                                        .message = r.error().message});
                           });
}

void name_first_container(gateway_ptr self, const blow& b) {
  api::request what;
  what.resource = "pods";
  what.ns = b.what.ns;
  what.name = b.what.pod;
  read_api(self, std::move(what), [self, named = b](result<json> pod) mutable {
    if (!pod)
      return refuse(named, pod.error());
    if (const auto& name = (*pod)["spec"]["containers"][0]["name"]; name.is_string())
      named.what.container = name.get<std::string>();
    prepare(self, named);
  });
}

result<void> aim(gateway_ptr self, const members& all, blow b) {
  OR_RETURN(b.victim, member_named(all, b.what.process));
  for (const auto& name : b.what.peers) {
    CHECK_RETURN(member_named(all, name));
    if (name == b.victim.name)
      return failure{.reason = reason::bad_request, .message = "a process has no link to itself"};
  }
  // By the way that stays open: what cannot be healed is not begun.
  b.victim.https_only = is_link_fault(b.what) && b.victim.name != self->process().name();
  if (b.victim.https_only && !b.victim.https)
    return failure{.reason = reason::unavailable,
                   .message = "its Node has no address yet; try again"};
  std::ranges::copy_if(all, std::back_inserter(b.voters), &member::votes);
  b.give_up = client::steady(self) + contend_for;
  if (b.what.kind == fault_kind::kill_container && b.what.container.empty())
    name_first_container(self, b);
  else
    prepare(self, std::move(b));
  return {};
}

result<void> strike(gateway_ptr self, const http::request& what, const asker& by) {
  OR_RETURN(auto f, read_fault_text(what.body));
  if (is_request(f.kind))
    return failure{.reason = reason::method_not_allowed,
                   .message = describe(f) + ": that is a "
                              + (f.kind == fault_kind::delete_pod ? "DELETE" : "PATCH")
                              + " like any other"};
  with_members(self, [self, b = blow{std::move(f), by}](const members& all) {
    if (auto aimed = aim(self, all, b); !aimed)
      refuse(b, aimed.error());
  });
  return {};
}

result<void> route(gateway_ptr self, const http::request& what, const asker& by) {
  OR_RETURN(auto asked, http::parse_target(what.target));
  bool looks = asked.path == processes_path;
  if (!looks && asked.path != strike_path && asked.path != heal_path)
    return failure{.reason = reason::not_found,
                   .message = "the server could not find the requested resource"};
  std::string method = looks ? "GET" : "POST";
  if (what.method != method)
    return failure{.reason = reason::method_not_allowed, .message = "this path takes " + method};
  // Those who may only look must not keep others from healing.
  if (static_cast<std::size_t>(by.counted->use_count()) > most_requests * (looks ? 1 : 2))
    return failure{.reason = reason::too_many_requests,
                   .message = "too many chaos requests are under way; try again",
                   .retry_after_seconds = 1};
  if (asked.path == strike_path)
    return strike(self, what, by);
  with_members(self, [self, asked, looks, by](members all) {
    if (looks)
      survey(self, std::move(all), asked.is_on("actors"), by);
    else
      heal(self, std::move(all), std::string{asked.option("process")}, by);
  });
  return {};
}

gateway_interface::behavior_type serve_cluster(gateway_ptr self, gateway_dependencies with) {
  auto& s = self->state;
  s.with = std::move(with);
  s.agents.emplace(*self, *s.with.links, s.with.tls);
  s.random = self->process().random(self->path());
  return {[self](const requested& m) {
            const asker by{m.to, std::make_shared<std::shared_ptr<int>>(self->state.under_way)};
            if (auto taken = route(self, *m.what, by); !taken)
              by.refuse(taken.error());
          },
          [](const resumed& m) { m.work(); }};
}

} // namespace

kernel::child gateway_child(const gateway_dependencies& with,
                            const kernel::stable<gateway_actor>& as) {
  auto spawn = [with](const kernel::place& at) {
    return kernel::spawn<gateway_interface, gateway_state>(at, serve_cluster, with);
  };
  return {.name = "chaos-gateway", .spawn = spawn, .slot = as.slot()};
}

} // namespace troupe::chaos
