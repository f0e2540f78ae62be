// What is said on the wire, and what is not when the runtime could not keep it.
#include "runtime/cri/abilities.hpp"
#include "runtime/cri/users.hpp"

#include <doctest/doctest.h>

using namespace troupe;
using namespace troupe::cri;
using recursion = troupe::runtime::mount::recursion;

TEST_CASE("cri: who the processes are and what confines them") {
  troupe::runtime::container_config config;
  auto wired = [&] { return to_wire(config).linux().security_context(); };
  CHECK_FALSE(wired().has_apparmor());
  CHECK_FALSE(wired().has_selinux_options());
  config.security.run_as_user_name = "app";
  config.security.run_as_group = 3000;
  config.security.apparmor = {troupe::runtime::apparmor::profile::localhost, "mine"};
  config.security.se_linux.level = "s0:c1";
  config.security.only_these_groups = true;
  CHECK(wired().run_as_username() == "app");
  CHECK_FALSE(wired().has_run_as_user());
  CHECK(wired().run_as_group().value() == 3000);
  CHECK(wired().apparmor().profile_type() == wire::SecurityProfile::Localhost);
  CHECK(wired().apparmor().localhost_ref() == "mine");
  CHECK(wired().selinux_options().level() == "s0:c1");
  CHECK(wired().supplemental_groups_policy() == wire::Strict);
}

TEST_CASE("cri: an out-of-memory kill takes the whole container only where that is asked for") {
  troupe::runtime::container_config config{.resources = {.memory_bytes = 1 << 20}};
  CHECK(to_wire(config, false).linux().resources().unified().empty());
  auto whole = to_wire(config, true).linux().resources();
  CHECK(whole.unified().at("memory.oom.group") == "1");
  CHECK(whole.memory_limit_in_bytes() == 1 << 20);
}

TEST_CASE("cri: no two sandboxes have the same users, also after a restart") {
  wire::ListPodSandboxResponse all;
  auto add = [&](std::uint32_t first) {
    wire::PodSandboxConfig config;
    shift_users(config, first);
    *all.add_items()->mutable_labels() = config.labels();
  };
  id_ranges ranges;
  auto one = ranges.take(all).value();
  CHECK(ranges.take(all).value() == one + id_ranges::length); // neither is listed yet
  add(one);
  CHECK(id_ranges().take(all).value() != one);
  for (std::uint32_t i = 0; i < id_ranges::count; ++i)
    add(id_ranges::lowest + i * id_ranges::length);
  CHECK_FALSE(ranges.take(all));
}

TEST_CASE("cri: a container has its sandbox's users, and its mounts are shifted") {
  troupe::runtime::container_config config{.mounts = {{}, {.keeps_owners = true}}};
  wire::CreateContainerRequest request;
  *request.mutable_config() = to_wire(config);
  shift_users(request, config.mounts, 70000);
  const auto& made = request.config();
  CHECK(made.linux().security_context().namespace_options().userns_options().gids(0).host_id()
        == 70000);
  CHECK(made.mounts(0).uid_mappings(0).host_id() == 70000);
  CHECK(made.mounts(1).uid_mappings().empty());
}

TEST_CASE("cri: what a runtime cannot do is refused, not forgotten") {
  troupe::runtime::sandbox_config sandbox;
  CHECK_FALSE(needs_abilities(sandbox));
  sandbox.only_these_groups = true;
  CHECK(needs_abilities(sandbox));
  CHECK_FALSE(check(sandbox, {}));
  CHECK(check(sandbox, {.only_these_groups = true}));
  sandbox.own_users = true;
  CHECK_FALSE(check(sandbox, {true, true}));

  troupe::runtime::container_config c;
  c.mounts = {{.container_path = "/v", .read_only = true}};
  CHECK_FALSE(needs_abilities(c));
  struct row {
    recursion asked;
    bool able;
    bool fits;
    bool told;
  };
  for (const auto& r : {row{recursion::yes, true, true, true}, row{recursion::yes, false, false},
                        row{recursion::if_possible, true, true, true},
                        row{recursion::if_possible, false, true, false}}) {
    c.mounts[0].read_only_below = r.asked;
    CHECK(needs_abilities(c));
    auto made = fit(c, {.read_only_below = r.able});
    REQUIRE(made.has_value() == r.fits);
    if (made)
      CHECK(to_wire(*made).mounts(0).recursive_read_only() == r.told);
  }
}

TEST_CASE("cri: abilities are a handler's own; an old runtime names none") {
  wire::StatusResponse said;
  CHECK(abilities_of(said, "") == abilities{});
  said.mutable_features()->set_supplemental_groups_policy(true);
  for (const auto* name : {"", "new"}) {
    auto& one = *said.add_runtime_handlers();
    one.set_name(name);
    one.mutable_features()->set_recursive_read_only_mounts(*name != '\0');
  }
  CHECK(abilities_of(said, "") == abilities{true, false});
  CHECK(abilities_of(said, "new") == abilities{true, true});
  CHECK(abilities_of(said, "other") == abilities{true, false});
}
