// What is done to bytes without a tree gives the bytes that a tree would.
#include "actors/api/apply/fields_v1.hpp"
#include "actors/api/pipeline/splice.hpp"
#include "actors/api/pipeline/uninitialized.hpp"
#include "config/api/json_text.hpp"
#include "config/api/object.hpp"
#include "config/api/tree.hpp"
#include "config/codec/json.hpp"
#include "tests/support/api_world.hpp"

#include <doctest/doctest.h>

namespace troupe::pipeline {
namespace {

using namespace support;

template <class T, std::size_t n> const T& drawn(random_source& random, const T (&from)[n]) {
  return from[random.below(n)];
}

/// Often what a reader of bytes could take for structure.
std::string misleading_text(random_source& random) {
  static const std::string parts[] = {"a",
                                      "nodeName",
                                      "schedulingGates",
                                      "initializers",
                                      "\"",
                                      "\\",
                                      "}",
                                      ",",
                                      "\n",
                                      "\x7f",
                                      "\xc3\xbc",
                                      R"(,"metadata":{)",
                                      R"("spec":{"nodeName":"x"})",
                                      std::string(700, 'x')};
  std::string out;
  for (auto n = random.below(4); n > 0; --n)
    out += drawn(random, parts);
  return out;
}

json tangled_tree(random_source& random, int depth) {
  static const json scalars[] = {nullptr, true, false, 0, -7, 1.5, 18446744073709551615U};
  auto what = random.below(depth > 0 ? 4 : 2);
  if (what < 2)
    return what == 0 ? drawn(random, scalars) : json(misleading_text(random));
  auto out = what == 2 ? json::array() : json::object();
  for (auto n = random.below(5); n > 0; --n)
    (what == 2 ? out.emplace_back() : out[misleading_text(random)]) =
      tangled_tree(random, depth - 1);
  return out;
}

json tangled_pod(random_source& random) {
  auto pod = pod_named("p");
  auto maybe = [&](const char* where, json value) {
    if (random.chance(1, 3))
      pod[json::json_pointer{where}] = std::move(value);
  };
  maybe("/metadata/annotations/spec", misleading_text(random));
  maybe("/metadata/labels/initializers", "nodeName");
  maybe("/metadata/finalizers", json::array({"example.com/hold"}));
  maybe("/spec/containers/0/args", json::array({misleading_text(random)}));
  maybe("/spec/nodeName", "");
  maybe("/spec/nodeSelector/nodeName", "schedulingGates");
  maybe("/spec/hostname", "h");
  maybe("/spec/terminationGracePeriodSeconds", random.below(3));
  if (random.chance(1, 6))
    pod["spec"]["schedulingGates"] = json::array({json{{"name", "gate"}}});
  return pod;
}

std::string stored_pod(const api_world& w) {
  auto record = w.store.view()->get("/registry/core/pods/default/p");
  return record ? std::string{record->value} : std::string{};
}

TEST_CASE("splice: trees are read, searched and written as nlohmann does it") {
  random_source random{1};
  for (int round = 0; round < 1000; ++round) {
    auto tree = tangled_tree(random, 3);
    std::string text;
    api::append_tree(text, tree);
    REQUIRE(text == tree.dump());
    REQUIRE(codec::read_json(text)->dump() == text);
    auto name = misleading_text(random);
    REQUIRE(api::member_at(tree, name) == (tree.contains(name) ? &tree[name] : nullptr));
    for (const auto& [key, value] : api::members_of(tree))
      REQUIRE(api::member_at(tree, key) == &value);
    api::dismantle(tree);
    REQUIRE((tree.is_primitive() || tree.empty()));
  }
}

TEST_CASE("splice: a member is set in its place") {
  random_source random{2};
  const char* const names[] = {"a", "ab", "b", "node", "nodeName", "nodeSelector", "z"};
  for (int round = 0; round < 1000; ++round) {
    auto object = json::object();
    for (auto n = random.below(5); n > 0; --n)
      object[drawn(random, names)] = tangled_tree(random, 2);
    const auto* name = drawn(random, names);
    auto value = tangled_tree(random, 1);
    auto spliced = with_member(object.dump(), name, value.dump());
    object[name] = value;
    REQUIRE(spliced == object.dump());
  }
}

TEST_CASE("splice: initializers are found whatever stands around them") {
  random_source random{3};
  for (int round = 0; round < 1000; ++round) {
    json tree{{"apiVersion", "v1"}, {"kind", "K"}, {"metadata", json::object()}};
    tree["data"]["metadata"]["initializers"] = json::object();
    for (const char* name : {"annotations", "finalizers", "generation", "labels", "uid"})
      if (random.chance(1, 2))
        tree["metadata"][name] = tangled_tree(random, 2);
    auto veiled = random.chance(1, 2);
    if (veiled)
      tree["metadata"]["initializers"] = json::object();
    REQUIRE(veil_of(api::encode(tree)) == (veiled ? veil::whole : veil::none));
  }
}

TEST_CASE("splice: the keys of managedFields are read in one spelling, whatever theirs") {
  random_source random{4};
  const char* const names[] = {R"("a")", R"("a!")", R"("b")", R"("\u0061")", R"("")"};
  const char* const values[] = {"0",
                                "80",
                                "080",
                                "-1",
                                "1e2",
                                "1.0",
                                R"("")",
                                R"("TCP")",
                                R"("\/")",
                                R"("a\"b")",
                                "\"\x7f\"",
                                " true",
                                "\"\xc3\xbc\"",
                                "99999999999999999999999"};
  for (int round = 0; round < 2000; ++round) {
    auto keyed = random.chance(3, 4);
    std::string said = keyed ? "{" : drawn(random, values);
    for (auto n = keyed ? random.below(3) : 0; n > 0; --n)
      said += std::string{drawn(random, names)} + ":" + drawn(random, values) + (n > 1 ? "," : "");
    said += keyed ? "}" : "";
    CAPTURE(said);
    auto fields = [&](const std::string& text) {
      return json{{(keyed ? "k:" : "v:") + text, json::object()}}.dump();
    };
    auto read = apply::read_fields_v1(fields(said));
    auto meant = json::parse(said, nullptr, false);
    REQUIRE(read.has_value() == !meant.is_discarded());
    if (read)
      REQUIRE(apply::to_fields_v1(*read) == fields(meant.dump()));
  }
}

void check_binding(api_world& w, random_source& random) {
  auto tree = json::parse(stored_pod(w));
  auto refused =
    tree["spec"].contains("schedulingGates") || !tree["spec"].value("nodeName", "").empty();
  auto node = "n" + misleading_text(random);
  json binding{{"metadata", {{"name", "p"}}}, {"target", {{"name", node}}}};
  auto annotates = random.chance(1, 2);
  if (annotates)
    binding["metadata"]["annotations"]["by"] = node;
  auto r = api_world::request(api::verb::create, "", "v1", "pods", "default", "p");
  r.subresource = "binding";
  r.body = binding.dump();
  REQUIRE(w.run(r).code == (refused ? 409 : 201));
  if (!refused) {
    tree["spec"]["nodeName"] = node;
    if (annotates)
      tree["metadata"]["annotations"]["by"] = node;
    tree["status"]["conditions"].push_back({{"type", "PodScheduled"},
                                            {"status", "True"},
                                            {"lastTransitionTime", api::format_time(w.now)}});
  }
  // as text: a tree would put the keys of managedFields in another order
  auto bytes = stored_pod(w);
  REQUIRE(json::parse(bytes) == tree);
  REQUIRE(bytes == api::encode(tree, api::managed_fields(bytes)));
}

void check_deletion(api_world& w, std::int64_t grace) {
  const auto before = stored_pod(w);
  auto tree = json::parse(before);
  auto& meta = tree["metadata"];
  auto r = api_world::request(api::verb::remove, "", "v1", "pods", "default", "p");
  r.options.grace = grace;
  if (tree["spec"].value("nodeName", "").empty())
    grace = 0;
  auto goes = grace == 0 && !meta.contains("finalizers");
  auto going = meta.contains("deletionTimestamp");
  if (going ? grace < meta["deletionGracePeriodSeconds"] : !goes) {
    meta["deletionTimestamp"] = api::format_time(w.now + std::chrono::seconds{grace});
    meta["deletionGracePeriodSeconds"] = grace;
    meta["generation"] = 2;
  }
  auto expected = api::encode(tree, api::managed_fields(before));
  auto said = w.run(r);
  REQUIRE(said.text == api::with_version(expected, said.version));
  REQUIRE(stored_pod(w) == (goes ? "" : expected));
}

TEST_CASE("splice: a pod is bound and deleted as its tree would be") {
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    CAPTURE(seed);
    random_source random{seed};
    api_world w;
    REQUIRE(w.post("", "v1", "pods", "default", tangled_pod(random)).code == 201);
    for (auto n = random.below(3); n > 0; --n)
      check_binding(w, random);
    for (int n = 0; n < 3 && !stored_pod(w).empty(); ++n)
      check_deletion(w, static_cast<std::int64_t>(random.below(3) * 10));
  }
}

} // namespace
} // namespace troupe::pipeline
