// The cores of static pods, image collection and eviction.
#include "actors/kubelet/relief/measure.hpp"
#include "actors/kubelet/relief/plan.hpp"
#include "actors/kubelet/statics/mirror.hpp"
#include "config/base/random.hpp"
#include "runtime/host/tree_size.hpp"
#include "tests/support/source_dir.hpp"

#include <doctest/doctest.h>

namespace troupe::kubelet {
namespace {

using statics::json;
using statics::read_manifest;

std::string manifest(const std::string& more = {}) {
  return "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n  containers: [{name: c, image: "
         "i}]\n  "
         + more;
}

TEST_CASE("static pod: its uid follows what the file says and the node, not how it was saved") {
  auto uid = [](const std::string& text, const char* node = "n") {
    return read_manifest(text, node).value()["metadata"].value("uid", "");
  };
  CHECK(uid("\xEF\xBB\xBF# mine\r\n---\r\n" + manifest("\n---\n")) == uid(manifest()));
  CHECK(uid(manifest("hostPID: true")) != uid(manifest()));
  CHECK(uid(manifest(), "m") != uid(manifest()));
}

TEST_CASE("static pod: what is wrong is named") {
  const std::vector<std::pair<std::string, std::string>> rows{
    {"", "one object"},
    {manifest("\n---\n" + manifest()), "one object"},
    {"{apiVersion: v1, kind: Pod}", "metadata.name"},
    {"{apiVersion: v1, kind: Pod, metadata: {name: a}}", "spec.containers"},
    {manifest("tolerations: 3"), "spec.tolerations"},
    {manifest("restartPolicy: CANARY"), "spec.restartPolicy: Unsupported value"},
    {manifest("hostname: *CANARY"), "line 6, column"},
    {manifest("hostname: CANARY\xfc"), "line 6, column 19"},
    {manifest("serviceAccountName: s"), "a ServiceAccount"},
    {manifest("imagePullSecrets: [{name: s}]"), "a Secret"},
    {manifest("volumes: [{name: v, configMap: {name: m}}]"), "a ConfigMap"},
    {manifest("volumes: [{name: v, projected: {sources: [{serviceAccountToken: {path: t}}]}}]"),
     ""}};
  for (const auto& row : rows) {
    CAPTURE(row.first);
    auto read = read_manifest(row.first, "n");
    REQUIRE(!read);
    CHECK_MESSAGE(read.error().message.find(row.second) != std::string::npos, read.error().message);
    CHECK(read.error().message.find("CANARY") == std::string::npos);
  }
}

TEST_CASE("static pod: no damage to a file throws") {
  random_source random{1};
  for (int i = 0; i < 300; ++i) {
    auto text = manifest("volumes: [{name: v, projected: {sources: [{downwardAPI: {}}]}}]");
    auto from = random.below(text.size());
    text.erase(from, random.below(20));
    CHECK_NOTHROW((void)read_manifest(text, "n"));
    CHECK_NOTHROW((void)statics::read_manifests(text, "n"));
  }
}

TEST_CASE("static pod: a URL has pods, lists or nothing; one fault fails them all") {
  const std::string bare = "{metadata: {name: a}, spec: {containers: [{name: c, image: i}]}}";
  const std::vector<std::pair<std::string, int>> rows{
    {"", 0},
    {"\xEF\xBB\xBF" + manifest("\r\n---\r\n" + manifest()), 2},
    {"{apiVersion: v1, kind: PodList}", 0},
    {"{apiVersion: v1, kind: PodList, items: [" + bare + "]}", 1},
    {"{apiVersion: v1, kind: List, items: [" + bare + "]}", -1},
    {"{apiVersion: v1, kind: PodList, items: [" + bare + ", 3]}", -1},
    {"{apiVersion: v1, kind: PodList, items: 3}", -1},
    {"<html>Sign in</html>", -1}};
  for (const auto& row : rows) {
    CAPTURE(row.first);
    auto read = statics::read_manifests(row.first, "n");
    CHECK((read ? std::ssize(*read) : -1) == row.second);
  }
}

TEST_CASE("mirror: made, kept up, replaced and removed") {
  auto object = [](const std::string& more, const char* status) {
    auto tree = *read_manifest(manifest(more), "n");
    tree["status"] = json::parse(status);
    return *api::parse_object(share(api::encode(tree)), revision{5});
  };
  auto own = object("", R"({"conditions": [{"type": "Ready"}], "startTime": "b"})");
  auto shown =
    object("", R"({"conditions": [{"type": "Theirs"}], "reason": "x", "startTime": "a"})");
  auto other = object("hostPID: true", "{}");
  using statics::mirror_step;
  using statics::plan_mirror;
  CHECK(plan_mirror(&own, nullptr, {}) == mirror_step::create);
  CHECK(plan_mirror(&own, &shown, {revision{5}, revision{4}}) == mirror_step::copy_status);
  CHECK(plan_mirror(&own, &shown, {revision{5}, revision{6}}) == mirror_step::none);
  CHECK(plan_mirror(&other, &other, {}) == mirror_step::none);
  CHECK(plan_mirror(&other, &shown, {}) == mirror_step::remove);
  CHECK(plan_mirror(nullptr, &shown, {}) == mirror_step::remove);
  CHECK(statics::mirror_status(own, shown)["status"].dump()
        == R"({"conditions":[{"type":"Ready"},{"type":"Theirs"}],"reason":null})");
}

TEST_CASE("images: the longest unused first; never one that is used, new or imported") {
  relief::image_book book;
  std::vector<runtime::image> all{{"a", {}, {"a@1"}}, {"b", {}, {"b@1"}}, {"imported"}};
  auto spare = [&](const std::set<std::string>& used, duration at) {
    std::string out;
    for (const auto& one : book.spare(all, used, instant{at}))
      out += one.id;
    return out;
  };
  CHECK(spare({"a@1"}, 0min) == "b");
  all.push_back({"c", {}, {"c@1"}});
  CHECK(spare({}, 5min) == "ba");
  CHECK(spare({"b"}, 10min) == "ac");
}

TEST_CASE("eviction: beyond the request, then by priority, then by use; critical pods never") {
  struct row {
    const char* uid;
    std::int64_t priority, request, used;
  };
  const std::vector<row> rows{{"w", 0, 900, 800},
                              {"i", 9, 0, 700},
                              {"s", 0, 0, 1},
                              {"l", 0, 0, 50},
                              {"c", 2'000'000'000, 0, 999}};
  std::vector<pod> pods(rows.size());
  std::vector<relief::footprint> all;
  for (const auto& r : rows) {
    auto& p = pods[all.size()];
    p.meta.uid = r.uid;
    p.priority = r.priority;
    p.containers.emplace_back().requests.ephemeral_bytes = r.request;
    all.push_back({.who = &p, .volumes = {{"v", r.used}}, .threads = r.used});
  }
  auto order = [&](scarce of) {
    std::string out;
    for (auto left = all; auto next = relief::choose_victim({of}, left); out += next->uid)
      std::erase_if(left, [&](const auto& f) { return f.who->meta.uid == next->uid; });
    return out;
  };
  CHECK(order(scarce::disk) == "lsiw");
  CHECK(order(scarce::pids) == "wlsi");
  all[3].beside_images = 50;
  CHECK(order(scarce::disk) == "silw");
  CHECK(order(scarce::image_disk) == "lswi");
  pods[0].containers[0].limits.ephemeral_bytes = 800;
  CHECK(!relief::over_limit(all[0]));
  all[0].containers["c"] = 1;
  CHECK(relief::over_limit(all[0]).has_value());
}

TEST_CASE("measure: this machine has threads, and a missing directory has nothing") {
  CHECK(
    std::ranges::any_of(relief::threads_by_group(), [](const auto& g) { return g.second > 0; }));
  CHECK(runtime::measure_tree(source_dir() + "/none").inodes == 0);
  CHECK(runtime::measure_tree(source_dir() + "/docs").inodes > 10);
}

} // namespace
} // namespace troupe::kubelet
