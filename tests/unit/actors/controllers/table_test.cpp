#include "actors/controllers/controllers.hpp"
#include "config/schema/schema.hpp"
#include "config/settings/master.hpp"
#include "tests/support/deterministic.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace troupe::control {
namespace {

/// Names of the actors that a leader has with this setting, and of the informers of its master.
struct running_actors {
  explicit running_actors(const std::vector<std::string>& setting) {
    deterministic time;
    warm informers{time.at("").process, {}, {}};
    kernel::tree leader;
    add_controllers(leader, informers,
                    {.settings = std::make_shared<const settings::master>(),
                     .chosen = selection::from(setting).value(),
                     .catalog = schema::built_in(),
                     .suspects = std::make_shared<suspects_board>()});
    for (const auto& c : leader.children)
      actors.insert(c.name);
    CHECK(actors.size() == leader.children.size());
  }
  std::set<std::string> actors;
};

TEST_CASE("controllers: each row's names are Kubernetes'") {
  std::vector<std::string_view> all;
#define CONTROLLER(make, ...)                                                                      \
  for (std::string_view name : std::initializer_list<std::string_view>{__VA_ARGS__})               \
    all.push_back(name);
#include "actors/controllers/table.def"
#undef CONTROLLER
  CHECK(all.size() > 15);
  for (auto name : all) {
    INFO(name);
    CHECK(is_controller(name));
  }
}

TEST_CASE("controllers: the setting decides who is in the leader's tree") {
  auto all = running_actors{{"*"}}.actors;
  CHECK(all.contains("deployment"));
  CHECK(all.contains("custom-kinds"));
  auto fewer = running_actors{{"*", "-deployment"}}.actors;
  CHECK_FALSE(fewer.contains("deployment"));
  CHECK(fewer.size() == all.size() - 1);
  // What is no controller in Kubernetes cannot be switched off.
  std::set<std::string> always{"affinity-eviction", "api-services", "custom-kinds",
                               "custom-objects", "event-ttl"};
  CHECK(running_actors{{"node-route"}}.actors == always);
  always.insert("replicaset");
  CHECK(running_actors{{"replicaset"}}.actors == always);
  // One of several duties keeps their actor.
  CHECK(running_actors{{"*", "-certificatesigningrequest-cleaner"}}.actors == all);
}

} // namespace
} // namespace troupe::control
