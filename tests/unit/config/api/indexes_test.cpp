#include "config/api/indexes.hpp"
#include "config/api/selector_index.hpp"
#include "config/base/effort.hpp"
#include "config/base/random.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace troupe::api {
namespace {

using key_list = std::vector<std::string>;

label_selector selecting(const std::string& text) {
  auto out = parse_label_selector(text);
  REQUIRE_MESSAGE(out, text);
  return *out;
}

const char* any_word(random_source& r, std::initializer_list<const char*> of) {
  return of.begin()[r.below(of.size())];
}

/// Few labels and values, so that selectors often match and share their keys.
string_map any_labels(random_source& r) {
  string_map out;
  for (auto n = r.below(4); n > 0; --n)
    out[any_word(r, {"a", "b", "a/b"})] = any_word(r, {"", "1", "2", "3"});
  return out;
}

label_selector any_selector(random_source& r) {
  std::string text;
  for (auto n = r.below(4); n > 0; --n) {
    text += text.empty() ? "" : ",";
    const bool absent = r.chance(1, 10);
    text += absent ? "!" : "";
    text += any_word(r, {"a", "b", "a/b"});
    if (!absent)
      text +=
        any_word(r, {"", "=", "=1", "=2", "!=1", " in (2,1)", " in (3,1,3)", " notin (2)", ">1"});
  }
  auto out = selecting(text);
  out.nothing = r.chance(1, 20);
  return out;
}

std::vector<int> matched(const selector_index<int>& in, std::string_view ns, const string_map& by) {
  std::vector<int> out;
  in.matching(ns, by, [&](int id) { out.push_back(id); });
  std::ranges::sort(out);
  return out;
}

TEST_CASE("indexes: the keys of an object") {
  struct row {
    index by;
    std::string meta;
    std::string spec;
    key_list expected;
  };
  const std::string owned = R"(,"ownerReferences":[{"uid":"u"},{"controller":true,"uid":"c"}])";
  for (const auto& r : std::vector<row>{
         {index::owner, owned, "", {owner_key("n", "c")}},
         {index::owner, R"(,"ownerReferences":[{"uid":"u"}])", "", {owner_key("n", "")}},
         {index::owner, "", "", {owner_key("n", "")}},
         {index::node, "", R"("nodeName":"one")", {"one"}},
         {index::node, "", R"("nodeName":"")", {}},
         {index::node, "", "", {}},
         {index::label, "", "", {}},
         {index::label, // in the order of the keys, which is not that of the labels
          R"(,"labels":{"a":"1","a.b":""})",
          "",
          {label_key("n", "a.b", ""), label_key("n", "a", "1")}}}) {
    auto body = R"({"apiVersion":"v1","kind":"Pod","metadata":{"name":"p","namespace":"n")" + r.meta
                + R"(},"spec":{)" + r.spec + "}}";
    auto pod = parse_object(share(body), {});
    REQUIRE_MESSAGE(pod, body);
    CHECK_MESSAGE((index_keys(r.by, *pod) == r.expected), body);
  }
}

TEST_CASE("indexes: the keys that a selector requires") {
  const auto a1 = label_key("n", "a", "1");
  const auto b1 = label_key("n", "b", "1");
  const auto b2 = label_key("n", "b", "2");
  for (const auto& row : std::vector<std::pair<std::string, std::vector<key_list>>>{
         {"", {}},
         {"a,!b,c!=1,d notin (1),e>1", {}},
         {"a=1,c", {key_list{a1}}},
         {"a=1,b in (2,1,2)", {key_list{a1}, key_list{b1, b2}}}})
    CHECK_MESSAGE((required_keys("n", selecting(row.first)) == row.second), row.first);
}

TEST_CASE("indexes: a match is under exactly one key of each requirement, in its namespace only") {
  random_source random{1};
  int checked = 0;
  for (int round = 0; round < 5000; ++round) {
    auto selector = any_selector(random);
    object o;
    o.meta.ns = any_word(random, {"n", "m", ""});
    o.meta.labels = any_labels(random);
    if (!selector.matches(o.meta.labels))
      continue;
    auto has = index_keys(index::label, o);
    auto filed = [&](const std::string& key) { return std::ranges::binary_search(has, key); };
    for (const auto& keys : required_keys("n", selector)) {
      REQUIRE(std::ranges::count_if(keys, filed) == (o.meta.ns == "n" ? 1 : 0));
      ++checked;
    }
  }
  CHECK(checked > 100);
}

TEST_CASE("selector index: finds what a scan finds, each selector once") {
  std::size_t found = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    CAPTURE(seed);
    random_source random{seed};
    selector_index<int> filed;
    std::map<int, std::pair<std::string, label_selector>> model;
    for (int step = 0; step < 400; ++step) {
      auto id = static_cast<int>(random.below(seed * 3));
      if (random.chance(3, 4)) {
        model[id] = {any_word(random, {"n", "m", ""}), any_selector(random)};
        filed.put(id, model[id].first, model[id].second);
        if (model[id].second.nothing)
          model.erase(id);
      } else {
        filed.erase(id);
        model.erase(id);
      }
      REQUIRE((filed.find(id) != nullptr) == model.contains(id));
      REQUIRE((!model.contains(id) || *filed.find(id) == model.at(id).second));
      REQUIRE(filed.empty() == model.empty());
      const std::string ns = any_word(random, {"n", "m", ""});
      const auto labels = any_labels(random);
      std::vector<int> scanned;
      for (const auto& [other, one] : model)
        if (one.first == ns && one.second.matches(labels))
          scanned.push_back(other);
      REQUIRE((matched(filed, ns, labels) == scanned));
      found += scanned.size();
    }
  }
  CHECK(found > 1000);
}

TEST_CASE("selector index: a label that all selectors require does not make it try them all") {
  selector_index<int> filed;
  for (int id = 0; id < 1000; ++id)
    filed.put(id, "n", selecting("app=shop,part=" + std::to_string(id)));
  const auto before = effort::spent.visited;
  CHECK((matched(filed, "n", {{"app", "shop"}, {"part", "7"}}) == std::vector{7}));
  CHECK(effort::spent.visited - before <= 2);
}

} // namespace
} // namespace troupe::api
