#include "actors/main/node/hollow.hpp"

#include "actors/kubelet/requests.hpp"
#include "actors/main/node/node_runtime.hpp"
#include "actors/main/up/hollow_names.hpp"

#include <algorithm>
#include <atomic>
#include <iostream>

namespace troupe::program {

struct open_more {
  using local_only = void;
};

namespace {

constexpr std::uint32_t opened_at_once = 20;
constexpr std::size_t waiting_questions = 65'536; // while the keeper of references restarts
constexpr duration open_every = 50ms;
constexpr duration knock_every = 500ms; // while the masters refuse, or are away
constexpr duration hollow_hurry = 1s;   // thousands may be waiting for a master
constexpr duration hollow_housekeeping = 3 * client::inform_every;
constexpr std::size_t hollow_counted_events = 32;

/// A simulated machine never blocks, so no thread needs to wake for its jobs.
struct at_once final : kernel::blocking_pool {
  bool post(std::function<void()> job) override {
    job();
    return true;
  }
};

/// What all hollow nodes of a process are made of.
struct mould {
  settings::node with;
  kubelet::settings like;
  client::api_servers masters;
  engine::driver_source driver;
};
using mould_ptr = std::shared_ptr<const mould>;

/// Pods of different nodes have different addresses: 10.89.0.1 and the 437,499 after it, in turn.
std::function<std::string(std::uint32_t)> addresses_in_turn() {
  return [given = std::make_shared<std::atomic<std::uint32_t>>()](std::uint32_t) {
    auto n = given->fetch_add(1);
    return "10." + std::to_string(89 + n / 62'500 % 7) + "." + std::to_string(n / 250 % 250) + "."
           + std::to_string(1 + n % 250);
  };
}

/// Each node tries another master first.
client::api_servers beginning_at(std::uint32_t number, client::api_servers masters) {
  return [number, masters = std::move(masters)] {
    auto all = masters();
    if (!all.empty())
      std::ranges::rotate(all, all.begin() + static_cast<std::ptrdiff_t>(number % all.size()));
    return all;
  };
}

kernel::child hollow_node(const kernel::process_ptr& process, const mould& of,
                          std::uint32_t number) {
  auto name = up::hollow_name(of.with.name, number);
  const kernel::stable<client::api_actor> api{process};
  const kernel::stable<client::informer_actor> pods{process};
  auto k = of.like;
  k.node.name = k.machine.hostname = name;
  k.node.labels[up::hollow_label] = "true";
  k.api = api;
  k.pod_informer = pods;
  k.driver = of.driver;
  k.host = runtime::make_simulated_host(k.machine);
  k.probes = k.files;
  k.runtime_name = "simulated";
  k.hurry = hollow_hurry;
  k.housekeeping = hollow_housekeeping;
  k.counted_events = hollow_counted_events;
  auto tree = kubelet::assemble(process, std::move(k)).tree;
  const client::informer_settings watch{.what = kubelet::pods_of(name), .servers = {api.handle()}};
  tree.children.insert(
    tree.children.begin(),
    {{.name = "api",
      .spawn = [masters = beginning_at(number, of.masters)](
                 const kernel::place& at) { return client::spawn_failover(at, masters); },
      .slot = api.slot()},
     {.name = "pods",
      .spawn = [watch](const kernel::place& at) { return client::spawn_informer(at, watch); },
      .slot = pods.slot()}});
  return {.name = name, .spawn = kernel::subtree(std::move(tree))};
}

struct opener_state {
  opener_state() = default;
  mould_ptr of;
  kernel::process_ptr process;
  client::api_actor api;
  kernel::supervisor_actor nodes;
  std::uint32_t next = 0;
  bool complained = false;
};
using opener_actor = caf::typed_actor<proto::tell<open_more>>;
using opener_ptr = kernel::self_ptr<opener_actor, opener_state>;

/// `why`: what the masters said to the next node's first question.
void open_some(opener_ptr self, const std::optional<failure>& why) {
  auto& s = self->state;
  if (why && why->reason != reason::not_found) {
    if (why->reason == reason::forbidden && !std::exchange(s.complained, true))
      std::cerr << "troupe: hollow nodes wait: " << why->message
                << "; grant it as docs/hollow-nodes.md says" << std::endl;
    return self->after(knock_every, open_more{});
  }
  const auto all = s.of->with.hollow;
  for (auto end = s.next + std::min(opened_at_once, all - s.next); s.next < end; ++s.next)
    self->tell(s.nodes, kernel::add_child{hollow_node(s.process, *s.of, s.next)});
  if (s.next < all)
    self->after(open_every, open_more{});
}

/// Asks before each few, so they come no faster than the masters answer.
opener_actor::behavior_type opener(opener_ptr self, const opener_state& first) {
  self->state = first;
  self->after(0ns, open_more{});
  return {[self](const open_more&) {
    auto name = up::hollow_name(self->state.of->with.name, self->state.next);
    auto look = kubelet::get_request(kubelet::node_user(name), {"", "nodes", {}, name});
    self->ask(self->state.api, client::call{std::move(look)}, client::call_deadline)
      .then([self](const result<client::called>& r) {
        open_some(self, r ? kubelet::failure_in(r->answer) : std::optional(r.error()));
      });
  }};
}

} // namespace

std::vector<kernel::child> hollow_nodes(const kernel::process_ptr& process,
                                        const settings::node& with, kubelet::settings like,
                                        client::api_servers masters) {
  const kernel::stable<kernel::supervisor_actor> nodes{process};
  // One keeper for all: a watch for each node and namespace would be one for nearly each pod.
  const kernel::stable<kubelet::referenced::keeper_actor> references{process, waiting_questions};
  const kubelet::referenced::keeper_settings keeps{
    .api = like.api, .poll = std::max<duration>(like.follow_contents, 1s)};
  like.references = references.handle();
  like.files = std::make_shared<at_once>();
  opener_state first;
  first.process = process;
  first.api = like.api;
  first.nodes = nodes;
  first.of = std::make_shared<const mould>(
    mould{with, std::move(like), std::move(masters), simulated_driver(with, addresses_in_turn())});
  // A supervisor that was restarted is empty: the opener begins again with it.
  kernel::tree all{.children = {{.name = "nodes",
                                 .spawn = kernel::subtree({.tolerance = {1000, 10s}}),
                                 .slot = nodes.slot()},
                                {.name = "opener",
                                 .spawn =
                                   [first](const kernel::place& at) {
                                     return kernel::spawn<opener_actor, opener_state>(at, opener,
                                                                                      first);
                                   }}},
                   .strategy = kernel::strategy::rest_for_one};
  auto keeper = [keeps](const kernel::place& at) {
    return kubelet::referenced::spawn_keeper(at, keeps);
  };
  return {{.name = "hollow-references", .spawn = keeper, .slot = references.slot()},
          {.name = "hollow", .spawn = kernel::subtree(std::move(all))}};
}

} // namespace troupe::program
