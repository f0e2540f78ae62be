// Recordings run again. Every file in recordings/ is a test (`troupe replay FILE --as-test`).
#include "actors/debug/replay/recorder.hpp"
#include "actors/debug/replay/report.hpp"
#include "config/pki/files.hpp"
#include "tests/support/source_dir.hpp"

#include <doctest/doctest.h>

namespace troupe::debug {
namespace {

constexpr auto replica_sets = "leader/replicaset";

/// The ReplicaSet controller, with a bug: it makes a pod too few when there are some already.
control::registration with_planted_bug(const control::dependencies& with, const custom_kinds_ptr&) {
  auto out = control::replica_set_controller(with);
  out.plan = [right = out.plan](const control::cache& c, const std::string& key,
                                const control::moment& m) {
    auto plan = right(c, key, m);
    auto made = std::ranges::find_if(
      plan, [](const auto& a) { return std::holds_alternative<control::create>(a); });
    if (made != plan.end() && !c.all(control::of::pods).empty())
      plan.cut(static_cast<std::size_t>(made - plan.begin()));
    return plan;
  };
  return out;
}

/// A ReplicaSet is made with one pod and scaled to two.
std::string record_scaling(const subject& make) {
  auto to = std::make_shared<tape>();
  to->write(head_of("master-1", replica_sets, {}));
  auto controller = recorded(make, without_cluster(), nullptr, to);
  control::cache known{controller.reads};
  control::keys due;
  std::uint64_t version = 0;
  auto put = [&](const control::resource& of, json tree) {
    tree["metadata"]["resourceVersion"] = std::to_string(++version);
    known.put(of, *object_from(tree),
              [&](const auto&... c) { controller.concerns(known, c..., due); });
  };
  auto set = json::parse(R"({"apiVersion": "apps/v1", "kind": "ReplicaSet",
    "metadata": {"namespace": "d", "name": "web", "uid": "u"},
    "spec": {"selector": {"matchLabels": {"a": "b"}},
             "template": {"metadata": {"labels": {"a": "b"}}, "spec": {}}}})");
  for (int replicas : {1, 2}) {
    set["spec"]["replicas"] = replicas;
    put(control::of::replica_sets, set);
    for (const auto& a : controller.plan(known, "d/web", {.seed = ~version}))
      if (const auto* pod = std::get_if<control::create>(&a))
        put(control::of::pods, json::parse(pod->body));
  }
  return to->read(0)->text;
}

struct replayed {
  verdict found;
  std::string differences;
};
result<replayed> replay(const std::string& text, const subject* make = nullptr) {
  OR_RETURN(auto what, read_script(text));
  replayed out;
  CHECK_RETURN(play(what, make ? make : subject_at(what.path), [&](const played& now) {
    out.found.add(now);
    out.differences += now.differs() ? story_of(now) : "";
    return true;
  }));
  return out;
}

TEST_CASE("replay: 100 times the same, random names too") {
  auto text = record_scaling(*subject_at(replica_sets));
  auto first = replay(text)->found;
  CHECK((first.calls == 6 && first.differing.empty()));
  for (int run = 1; run < 100; ++run)
    CHECK((replay(text)->found == first));
}

TEST_CASE("replay: a planted bug is reproduced, found at its step, and kept out by a test") {
  const subject buggy = with_planted_bug;
  auto text = record_scaling(buggy);
  CHECK(replay(text, &buggy)->found.differing.empty());
  auto mended = *replay(text);
  CHECK(mended.found.differing == std::vector<std::size_t>{6});
  CHECK(mended.differences.find("only now: create v1/pods d/web-") != std::string::npos);
  auto test = *as_test(*read_script(text), *subject_at(replica_sets), 100);
  CHECK(replay(test)->found.differing.empty());
  CHECK(replay(test, &buggy)->found.differing == std::vector<std::size_t>{6});
}

TEST_CASE("replay: what is damaged is named") {
  auto good = record_scaling(*subject_at(replica_sets));
  const std::vector<std::pair<std::string, std::string>> rows{
    {"", "no file of"},
    {"kind: Pod", "line 1: this is no file of"},
    {R"({"troupe_recording": 2, "actor": "a"})", "newer troupe"},
    {good.substr(0, good.size() - 9), "line 8: the last step is cut off"},
    {good + "{" + std::string(5000, '['), "too deep"},
    {good + R"({"step": "plans", "out": []})", "step 8: key"},
    {good + R"({"step": "sees", "of": "v1/pods", "object": 1, "out": []})", "step 8: an object"},
    {good + R"({"step": "dances", "out": []})", "no step 'dances'"}};
  for (const auto& row : rows) {
    auto found = replay(row.first);
    REQUIRE(!found);
    CHECK_MESSAGE(found.error().message.find(row.second) != std::string::npos,
                  found.error().message);
  }
}

TEST_CASE("tape: one that nobody fetches ends after a whole line") {
  tape small{8};
  for (int i = 0; i < 9; ++i)
    small.write(1234);
  CHECK(small.read(5)->text == "1234\n");
  CHECK(small.read(10)->ended == "it grew faster than it was fetched");
  CHECK(!small.read(0));
}

TEST_CASE("replay: the kept recordings") {
  for (const auto& file : std::filesystem::directory_iterator{
         source_dir() + "/tests/unit/actors/debug/recordings"}) {
    INFO(file.path().string());
    auto run = replay(pki::read_file(file, 64U << 20).value());
    REQUIRE_MESSAGE(run, run.error().message);
    CHECK(run->found.calls > 0);
    CHECK(run->differences == "");
  }
}

} // namespace
} // namespace troupe::debug
