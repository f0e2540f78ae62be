#include "actors/main/install/split.hpp"
#include "actors/main/install/units.hpp"
#include "config/base/random.hpp"
#include "config/settings/settings.hpp"

#include <doctest/doctest.h>

using namespace troupe;

namespace {

constexpr install::roles both_roles{.master = true, .node = true};
using lines = std::vector<std::string>;

/// Some settings of T with their defaults, as a file.
template <class T> std::string some_defaults(random_source& random) {
  std::string out;
  for (const auto& one : settings::describe<T>())
    if (one.key != "dataDir" && random.chance(1, 4))
      out += "  " + one.key + ": " + one.standard + "\n";
  return out;
}

} // namespace

TEST_CASE("install: a setting goes to those that know it") {
  struct row {
    std::string set;
    install::roles wanted;
    lines master, node;
  };
  for (const auto& r :
       std::vector<row>{{"name=a", both_roles, {"name=a"}, {"name=a"}},
                        {"maxPods=3", both_roles, {}, {"maxPods=3"}},
                        {"securePort=1", both_roles, {"securePort=1"}, {}},
                        {"master.name=a", both_roles, {"name=a"}, {}},
                        {"node.nodeLabels=a.b=c", both_roles, {}, {"nodeLabels=a.b=c"}},
                        {"pkiDir=/k", both_roles, {"pkiDir=/k"}, {}},
                        {"pkiDir=/k", {.node = true}, {}, {"pkiDir=/k"}},
                        {"name=a", {.master = true}, {"name=a"}, {}}}) {
    CAPTURE(r.set);
    auto all = install::split("", {r.set}, r.wanted);
    REQUIRE(all);
    CHECK(all->master.sets == r.master);
    CHECK(all->node.sets == r.node);
  }
}

TEST_CASE("install: a setting that nobody would follow is refused") {
  for (const auto* set : {"maxPod=3", "dataDir=/x", "node.dataDir=/x", "master.maxPods=3", "=1",
                          "name", "node.=1", "master.node.name=a"}) {
    CAPTURE(set);
    CHECK(!install::split("", {set}, both_roles));
  }
  CHECK(!install::split("", {"securePort=1"}, {.node = true}));
  for (const auto* file : {"[1", "- name", "name: a\nname: b", "name: a\n---\nmaxPods: 3",
                           "node: 3", "node: {master: {name: a}}"}) {
    CAPTURE(file);
    CHECK(!install::split(file, {}, both_roles));
  }
}

TEST_CASE("install: values of a file arrive as they were written") {
  auto all = install::split("nodeLabels: {a: '1.10', b: 'x, y'}\nclusterName: 'null'\n"
                            "registerWithTaints:\n- a=b:NoSchedule\n",
                            {}, both_roles);
  REQUIRE(all);
  auto node = settings::parse<settings::node>(all->node.yaml + "dataDir: /d\n");
  REQUIRE(node);
  CHECK(node->labels == settings::pairs{{"a", "1.10"}, {"b", "x, y"}});
  CHECK(node->cluster == "null");
  CHECK(node->taints == lines{"a=b:NoSchedule"});

  const std::string place = "dataDir: /d\n";
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    CAPTURE(seed);
    random_source random{seed};
    auto told = install::split("master:\n" + some_defaults<settings::master>(random) + "node:\n"
                                 + some_defaults<settings::node>(random),
                               {}, both_roles);
    REQUIRE(told);
    CHECK((*settings::parse<settings::master>(told->master.yaml + place)
           == *settings::parse<settings::master>(place)));
    CHECK((*settings::parse<settings::node>(told->node.yaml + place)
           == *settings::parse<settings::node>(place)));
  }
}

TEST_CASE("install: a unit names the program, and only a path that it can") {
  for (auto role : {join::role::master, join::role::node}) {
    auto text = install::unit_text(role, "/opt/troupe/bin/troupe");
    REQUIRE(text);
    const std::string word{join::text_of(role)};
    CHECK(text->find("\nExecStart=/opt/troupe/bin/troupe --data-dir /var/lib/troupe/" + word + " "
                     + word)
          != std::string::npos);
    CHECK(text->find("@CMAKE") == std::string::npos);
    for (const auto* path :
         {"/a b/troupe", "/a\nUser=x/troupe", "/%h/troupe", "/$A/troupe", "/tmp/troupe"})
      CHECK(!install::unit_text(role, path));
  }
}
