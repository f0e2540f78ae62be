// A dry run answers as the real request would, and stores nothing. All kinds:
// tests/cluster/dry_run.
#include "tests/support/api_world.hpp"

#include <doctest/doctest.h>

namespace troupe::pipeline {
namespace {

using support::api_world;
using support::json;

/// A deletion that erases or marks, of one object or of many.
struct deletion {
  const char* resource;
  const char* ns;
  const char* name; // empty: the collection
  const char* policy;
};

void check_dry_deletion(const deletion& row, bool in_query, bool in_body) {
  INFO(row.resource << "/" << row.name << " " << row.policy << " " << in_query << in_body);
  api_world w;
  w.post("", "v1", "namespaces", "", {{"metadata", {{"name", "x"}}}});
  w.post("", "v1", "configmaps", "default", {{"metadata", {{"name", "x"}}}});
  w.post("", "v1", "pods", "default", support::pod_named("x"));
  auto verb = std::string_view{row.name}.empty() ? api::verb::remove_collection : api::verb::remove;
  auto real = api_world::request(verb, "", "v1", row.resource, row.ns, row.name);
  json options{{"propagationPolicy", row.policy}};
  real.body = options.dump();
  auto dry = real;
  dry.options.dry_run = in_query;
  options["dryRun"] = in_body ? json::array({"All"}) : json::array();
  dry.body = options.dump();

  const auto before = w.store.at();
  auto tried = w.run(dry);
  CHECK(tried.code == 200);
  REQUIRE(w.store.at() == before);
  auto done = w.run(real);
  CHECK(w.store.at() > before);
  tried.body["metadata"].erase("resourceVersion");
  done.body["metadata"].erase("resourceVersion");
  CHECK(tried.body == done.body);
}

TEST_CASE("dry run: a delete stores nothing and answers the same, wherever the option stands") {
  for (const auto& row : {deletion{"namespaces", "", "x", "Background"},
                          deletion{"configmaps", "default", "x", "Background"},
                          deletion{"configmaps", "default", "x", "Foreground"},
                          deletion{"configmaps", "default", "", "Orphan"},
                          deletion{"pods", "default", "x", "Background"},
                          deletion{"pods", "default", "", "Background"}}) {
    check_dry_deletion(row, true, false);
    check_dry_deletion(row, false, true);
    check_dry_deletion(row, true, true);
  }
}

TEST_CASE("dry run: an eviction whose options cannot be read evicts nothing") {
  api_world w;
  w.post("", "v1", "pods", "default", support::pod_named("x"));
  auto r = api_world::request(api::verb::create, "", "v1", "pods", "default", "x");
  r.subresource = "eviction";
  const auto before = w.store.at();
  for (const auto& options : {json("dryRun=All"), json{{"dryRun", "All"}}}) {
    r.body = json{{"metadata", {{"name", "x"}}}, {"deleteOptions", options}}.dump();
    CHECK(w.run(r).code == 400);
  }
  CHECK(w.store.at() == before);
}

} // namespace
} // namespace troupe::pipeline
