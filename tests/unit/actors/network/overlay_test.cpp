#include "actors/network/overlay.hpp"
#include "tests/support/deterministic.hpp"
#include "tests/unit/netd/podnet/routed_site.hpp"

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <doctest/doctest.h>

namespace troupe::network {
namespace {

struct counting_overlay final : netd::udp_overlay {
  std::vector<std::stop_token> turns;
  bool fails = false;
  result<void> apply(const netd::carried_changes&) override { return {}; }
  checkup::findings look() override { return {}; }
  result<void> remove() override { return {}; }
  netd::udp_counts counts() const override { return {.sent = 7}; }
  result<void> carry(const std::stop_token& stop, duration) override {
    turns.push_back(stop);
    return std::exchange(fails, false) ? failure{.message = "out of memory"} : result<void>{};
  }
};

TEST_CASE("overlay actor: packets move while it lives, and again when it has been restarted") {
  deterministic world;
  const auto overlay = std::make_shared<counting_overlay>();
  const overlay_dependencies with{overlay, world.world.make_pool(world.process)};
  overlay_actor latest;
  const auto root = kernel::spawn_supervisor(
    world.at("node"), {.children = {{.name = "overlay", .spawn = [&](const kernel::place& at) {
                                       return latest = spawn_overlay(at, with);
                                     }}}});
  auto runs_on = [&] {
    return world.world.run_until(
      [&, before = overlay->turns.size()] {
        return overlay->turns.size() > before + 5 && !overlay->turns.back().stop_requested();
      },
      1min);
  };
  REQUIRE(runs_on());
  CHECK(world.ask<counted_packets>(latest, count_packets{})->so_far.sent == 7);

  const auto killed = overlay->turns.back();
  REQUIRE(world.process->kill("node/overlay"));
  REQUIRE(runs_on());
  CHECK(killed.stop_requested());

  overlay->fails = true;
  REQUIRE(runs_on());
  const auto shown = world.process->actors().back();
  CHECK(shown.path == "node/overlay");
  CHECK(shown.restarts == 2);
  CHECK(shown.last_death.find("out of memory") != std::string::npos);
}

struct real_process {
  struct one_worker : caf::actor_system_config {
    one_worker() { kernel::configure(*this, 1); }
  } config;
  caf::actor_system system{config};
  kernel::process_ptr it = kernel::process::make(system, {}, kernel::make_system_clock());
  ~real_process() { it->crash(); }
};

TEST_CASE("overlay actor: a connection survives its death, and packets are no messages") {
  if (!routed::may_make_spaces())
    return;
  const routed::site s;
  const real_process process;
  kernel::tree nodes;
  std::shared_ptr<netd::udp_overlay> overlay;
  for (const int n : {1, 3}) {
    const routed::visit there{s.node(n)};
    overlay = netd::make_udp_overlay({routed::pod_ranges}).value();
    REQUIRE(overlay->apply(routed::view_of(n)));
    nodes.children.push_back(overlay_child(overlay));
    nodes.children.back().name += std::to_string(n);
  }
  const auto root = kernel::spawn_supervisor({.process = process.it, .path = "node"}, nodes);
  const routed::connection c{s, s.pod(1), 3, ip_family::v6};
  REQUIRE(c.carries());
  REQUIRE(process.it->kill("node/overlay3"));
  REQUIRE(routed::until([&] { return process.it->actors().back().restarts == 1; }));
  const auto before = overlay->counts().received;
  REQUIRE(c.carries());
  CHECK(overlay->counts().received > before + 60);
  CHECK(process.it->actors().back().messages < 20);
}

} // namespace
} // namespace troupe::network
