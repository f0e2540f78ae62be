// What a container needs to start: variables from files, and what was made ahead of it.
#include "actors/kubelet/pod/env_file.hpp"
#include "actors/kubelet/pod/volumes.hpp"
#include "tests/unit/actors/kubelet/pods.hpp"
#include "tests/unit/actors/kubelet/whole_node.hpp"

#include <doctest/doctest.h>

namespace troupe::kubelet::testing {
namespace {

TEST_CASE("a file of variables: the value of A, or what is wrong") {
  using namespace std::string_literals;
  const std::vector<std::pair<std::string, std::string>> rows{
    {"A='b'", "b"},
    {"A=''", ""},
    {"A=", ""},
    {"A= 'b'", ""},
    {"A=b c \r\n", "b c"},
    {"\n # A='a'\n\tA='$b # \\' # c\nA='d'", "$b # \\"},
    {"B='\nA=inside\n'\r\nA='1\n2'\r\n", "1\n2"},
    {"\xef\xbb\xbf\x41='\xc3\xa4'", "\xc3\xa4"},
    {"\xff\xfe\x41\0=\0b\0"s, "b"},
    {"", "! it has no key A"},
    {"AA='b'\na='b'", "! it has no key A"},
    {"\nA ='b'", "! line 2: it does not begin with KEY=: write KEY='value'"},
    {"B='\n'\nsecret\nA='b'", "! line 3: it does not begin with KEY=: write KEY='value'"},
    {"A='b\n", "! line 1: its quote is not closed: write KEY='value'"},
    {"A='b'c", "! line 1: something follows the closing quote: write KEY='value'"},
    {"A=\"b\"", "! line 1: it has double quotes: write KEY='value'"},
    {"A='\xe4'", "! it is no text in a known encoding: write it as UTF-8"},
  };
  for (const auto& row : rows) {
    auto found = value_in_file(row.first, "A");
    CHECK((found ? *found : "! " + found.error().message) == row.second);
  }
}

TEST_CASE("what was made ahead is left out, unless it is wanted otherwise by now") {
  const runtime::preparation made{.directories = {{"/a"}},
                                  .contents = {{"/same", {{"k", "v"}}}, {"/ip", {{"k", ""}}}},
                                  .files = {{"/f"}}};
  auto wanted = made;
  leave_out(wanted, made);
  CHECK(wanted == runtime::preparation{});
  wanted = made;
  wanted.contents[1].files[0].content = "10.0.0.1";
  wanted.groups = {{"/all/pod"}};
  const runtime::preparation left{.contents = {wanted.contents[1]}, .groups = wanted.groups};
  leave_out(wanted, made);
  CHECK(wanted == left);
}

TEST_CASE("limits and the text of a file that is there, empty, can wait for the container") {
  const runtime::preparation made{.files = {{"/empty"}, {"/full", "longer"}}};
  const runtime::preparation first{.directories = {{"/a"}},
                                   .files = {{"/full", "x"}, {"/new", "y"}}};
  auto wanted = first;
  wanted.files.push_back({"/empty", "z"});
  wanted.groups = {{"/all/pod"}};
  const runtime::preparation later{.files = {{.path = "/empty", .content = "z", .fills = true}},
                                   .groups = wanted.groups};
  CHECK(put_off(wanted, made) == later);
  CHECK(wanted == first);
}

TEST_CASE("no container starts without its pod's limits, and the attempt is not counted") {
  node n;
  n.machine->limiting = failure{reason::internal, "write memory.max: busy"};
  n.create("p", R"("restartPolicy":"Never",)" + plain);
  REQUIRE(n.until([&] { return n.told("FailedMount"); }));
  CHECK(n.inventory().containers.empty());
  CHECK_FALSE(n.until([&] { return n.told("Started"); }));
  n.machine->limiting = {};
  REQUIRE(n.until([&] { return n.phase("p") == "Running"; }, 10min));
  CHECK(n.container("p")["restartCount"] == 0);
}

TEST_CASE("pods start in turns, and a slow sandbox keeps nobody waiting for long") {
  struct row {
    std::uint32_t at_once;
    duration sandbox;
    duration last; // of six pods runs
  };
  for (auto r : {row{0, 300ms, 300ms}, row{6, 300ms, 300ms}, row{2, 300ms, 900ms},
                 row{1, 300ms, 1800ms}, row{2, 20s, 22s}}) {
    node n({.sandbox_start = r.sandbox}, engine::pulls::together, r.at_once);
    n.world.advance(1s);
    const std::vector<std::string> pods{"a", "b", "c", "d", "e", "f"};
    auto runs = [&](const std::string& name) { return n.phase(name) == "Running"; };
    for (const auto& name : pods)
      n.create(name, plain);
    auto began = n.world.now();
    REQUIRE(n.until([&] { return std::ranges::any_of(pods, runs); }));
    CHECK((n.world.now() - began) / 100ms == r.sandbox / 100ms);
    REQUIRE(n.until([&] { return std::ranges::all_of(pods, runs); }));
    CHECK((n.world.now() - began) / 100ms == r.last / 100ms);
  }
}

TEST_CASE("a pod's volumes are made when its turn comes, while its sandbox is") {
  node n({.sandbox_start = 300ms}, engine::pulls::together, 1);
  n.world.advance(1s);
  const std::string named = R"("volumes":[{"name":"v","downwardAPI":{"items":
    [{"path":"name","fieldRef":{"fieldPath":"metadata.name"}}]}}],)";
  for (const auto* name : {"a", "b", "c"})
    n.create(name, named + plain);
  n.world.advance(150ms);
  for (std::size_t turns = 1; turns <= 3; ++turns) {
    CHECK(n.machine->shown.size() == turns);
    n.world.advance(300ms);
  }
}

TEST_CASE("a pod that is deleted while it waits its turn leaves nothing") {
  node n({.sandbox_start = 900ms}, engine::pulls::together, 1);
  for (int i = 0; i < 10; ++i)
    n.create("p" + std::to_string(i), plain);
  n.world.advance(100ms);
  for (int i = 0; i < 10; ++i)
    n.api->remove_pod("p" + std::to_string(i), 0, n.world.now());
  n.world.advance(12s);
  CHECK(n.inventory() == runtime::inventory{});
  CHECK_FALSE(n.told("Started"));
}

} // namespace
} // namespace troupe::kubelet::testing
