// What a client is told of an object that cannot be, rule by rule (cases/*.yaml): the fields, the
// types of the causes and the words are Kubernetes'. Each row is a request to a whole API.
#include "config/codec/yaml.hpp"
#include "tests/support/api_world.hpp"
#include "tests/support/source_dir.hpp"

#include <doctest/doctest.h>

#include <array>
#include <fstream>
#include <set>
#include <sstream>

namespace troupe::pipeline {
namespace {

using namespace support;

/// The least number of rows over all files: the bar below which the table does not shrink.
constexpr std::size_t least_rows = 200;

json cases(const std::string& file) {
  std::ifstream in{source_dir() + "/tests/unit/actors/api/rules/cases/" + file};
  std::stringstream text;
  text << in.rdbuf();
  auto read = codec::read_yaml(text.str());
  REQUIRE_MESSAGE(read, read.error().message);
  return *read;
}

/// `{WORD}` gives way to the text of that name in words.yaml.
std::string spelled(std::string text) {
  static const json words = cases("words.yaml");
  for (const auto& [name, meaning] : words.items()) {
    auto at = text.find("{" + name + "}");
    if (at != text.npos)
      text.replace(at, name.size() + 2, meaning.get<std::string>());
  }
  return text;
}

/// How a message of each type of cause begins.
constexpr std::array<std::array<std::string_view, 2>, 8> beginnings{{
  {"Required value", "FieldValueRequired"},
  {"Invalid value", "FieldValueInvalid"},
  {"Unsupported value", "FieldValueNotSupported"},
  {"Duplicate value", "FieldValueDuplicate"},
  {"Forbidden", "FieldValueForbidden"},
  {"Not found", "FieldValueNotFound"},
  {"Too long", "FieldValueTooLong"},
  {"Too many", "FieldValueTooMany"},
}};

/// `FIELD: MESSAGE` as a cause of a Status.
json cause_of(const std::string& text) {
  auto colon = text.find(": ");
  REQUIRE(colon != text.npos);
  auto message = text.substr(colon + 2);
  for (auto [start, type] : beginnings)
    if (message.starts_with(start))
      return {{"field", text.substr(0, colon)}, {"reason", type}, {"message", message}};
  FAIL("no type of cause begins so: " << message);
  return {};
}

/// The members at the pointers set, or removed where the value is null.
json changed(json tree, const json& changes) {
  for (const auto& [pointer, value] : changes.items()) {
    json::json_pointer at{pointer};
    if (!value.is_null())
      tree[at] = value;
    else if (tree.contains(at))
      tree[at.parent_pointer()].erase(at.back());
  }
  return tree;
}

/// An object of objects.yaml, with its place in the API.
struct example {
  const schema::resource& of;
  std::string ns;
  json tree;
};
example example_of(const std::string& name) {
  static const json objects = cases("objects.yaml");
  REQUIRE_MESSAGE(objects.contains(name), name);
  auto tree = objects[name];
  auto version = tree["apiVersion"].get<std::string>();
  auto slash = version.find('/');
  const auto* of =
    schema::built_in()->by_kind(slash == version.npos ? "" : version.substr(0, slash),
                                version.substr(slash + 1), tree["kind"].get<std::string>());
  REQUIRE_MESSAGE(of, name);
  tree["metadata"]["name"] = "x";
  return {*of, of->namespaced ? "default" : "", std::move(tree)};
}

answer create(api_world& w, const example& e, const json& tree) {
  return w.post(std::string{e.of.group}, std::string{e.of.version}, std::string{e.of.plural}, e.ns,
                tree);
}

/// What comes of the object that a row makes, or of the change that it makes then, perhaps to a
/// part (`in`) alone.
answer outcome(const json& row) {
  api_world w;
  auto e = example_of(row["of"]);
  auto done = create(w, e, changed(e.tree, row.value("set", json::object())));
  for (const char* step : {"meanwhile", "then"})
    if (row.contains(step)) {
      REQUIRE_MESSAGE(done.code < 300, done.text);
      done = w.put(std::string{e.of.group}, std::string{e.of.version}, std::string{e.of.plural},
                   changed(done.body, row[step]), row.value("in", ""));
    }
  return done;
}

void check_row(const json& row) {
  INFO(row["rule"].get<std::string>());
  auto done = outcome(row);
  if (!row.contains("says")) { // what the rule beside it allows
    CHECK_MESSAGE(done.code < 300, done.text);
    return;
  }
  CHECK_MESSAGE(done.code == 422, done.text);
  CHECK(done.body.value("reason", "") == "Invalid");
  auto expected = json::array();
  for (const auto& line : row["says"].is_array() ? row["says"] : json::array({row["says"]}))
    expected.push_back(cause_of(spelled(line)));
  CHECK(done.body.value(json::json_pointer{"/details/causes"}, json()) == expected);
}

TEST_CASE("validation: the objects that the rows spoil are accepted as they are") {
  const auto objects = cases("objects.yaml");
  for (const auto& [name, tree] : objects.items()) {
    INFO(name);
    api_world w;
    auto e = example_of(name);
    auto done = create(w, e, e.tree);
    CHECK_MESSAGE(done.code == 201, done.text);
  }
}

TEST_CASE("validation: each documented rule names its field, its type of cause and its reason") {
  std::size_t rows = 0;
  std::set<std::string> rules;
  for (const char* file : {"metadata.yaml", "pods.yaml", "containers.yaml", "workloads.yaml",
                           "services.yaml", "cluster.yaml"}) {
    INFO(file);
    for (const auto& row : cases(file)) {
      check_row(row);
      ++rows;
      CHECK_MESSAGE(rules.insert(row["rule"]).second, row["rule"]);
    }
  }
  MESSAGE(rows << " rules");
  CHECK(rows >= least_rows);
}

TEST_CASE("warnings: what is accepted though it is odd is told, in Kubernetes' words") {
  for (const auto& row : cases("warnings.yaml")) {
    INFO(row["rule"].get<std::string>());
    auto done = outcome(row);
    CHECK_MESSAGE(done.code < 300, done.text);
    std::erase_if(done.warnings, [](const std::string& w) { // of the kind, not of what is odd
      return w.find(" has no effect yet: ") != std::string::npos;
    });
    CHECK(json(done.warnings)
          == (row["warns"].is_array() ? row["warns"] : json::array({row["warns"]})));
  }
}

TEST_CASE("defaults: what an object does not say it gets, as deep as Kubernetes goes") {
  for (const auto& row : cases("defaults.yaml")) {
    INFO(row["rule"].get<std::string>());
    auto done = outcome(row);
    CHECK_MESSAGE(done.code < 300, done.text);
    for (const auto& [pointer, value] : row["gives"].items()) {
      INFO(pointer);
      CHECK(done.body.value(json::json_pointer{pointer}, json()) == value);
    }
  }
}

} // namespace
} // namespace troupe::pipeline
