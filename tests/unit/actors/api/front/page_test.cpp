#include "actors/api/front/page.hpp"

#include <doctest/doctest.h>

#include <type_traits>

namespace troupe::front {

static_assert(!std::is_default_constructible_v<page_entry> && !std::is_aggregate_v<page_entry>,
              "a page states its rights and whether it is audited");

TEST_CASE("pages: the longest prefix decides, in whatever order they were registered") {
  std::vector<page_entry> all{{"/troupe/", page_rights::by_path, page_audit::none, {}},
                              {"/troupe/kill", page_rights::administers, page_audit::recorded, {}},
                              {"/troupe", page_rights::anybody, page_audit::none, {}}};
  CHECK(page_of(all, "/troupe/kill?actor=a") == &all[1]);
  CHECK(page_of(all, "/troupe/status?/troupe/kill") == all.data());
  CHECK(page_of(all, "/api") == nullptr);
}

TEST_CASE("pages: a wildcard opens a powerful page only to those who have its worth anyway") {
  const page_entry snapshot{"/troupe/snapshot", page_rights::reads_all, page_audit::recorded, {}};
  const page_entry debugger{"/troupe/debug/", page_rights::administers, page_audit::recorded, {}};
  auto urls = [](const char* verb, const char* url) {
    return authz::rule{.verbs = {verb}, .urls = {url}};
  };
  auto on = [](const char* verb, const char* resource) {
    return authz::rule{.verbs = {verb}, .groups = {"*"}, .resources = {resource}};
  };
  struct row {
    authz::rules held;
    bool saves;
    bool debugs;
  };
  const std::vector<row> rows{
    {{urls("get", "*")}, false, false},
    {{urls("*", "*")}, false, false},
    {{urls("*", "/*"), urls("*", "/troupe*")}, false, false},
    {{urls("get", "/troupe/*")}, false, false},
    {{urls("*", "*"), urls("post", "/troupe/snapshot"), urls("get", "/troupe/debug/*")},
     false,
     false},
    {{urls("*", "*"), on("*", "secrets"), on("get", "*")}, false, false},
    {{urls("get", "*"), urls("get", "/troupe/snapshot")}, true, false},
    {{urls("*", "*"), on("list", "*")}, true, false},
    {{urls("post", "/troupe/debug/pause")}, false, true},
    {{urls("post", "/troupe/debug/*")}, false, true},
    {{urls("post", "/troupe/*")}, false, true},
    {{urls("*", "/troupe/*")}, true, true},
    {{urls("*", "*"), on("*", "*")}, true, true}};
  const api::user jane{.name = "jane"};
  for (const auto& r : rows) {
    CAPTURE(&r - rows.data());
    auto may = [&](const page_entry& p, const char* verb, const char* path) {
      return check_page_rights(p, {.who = jane, .verb = verb, .resource = false, .path = path},
                               r.held)
        .has_value();
    };
    CHECK(may(snapshot, "get", "/troupe/snapshot") == r.saves);
    CHECK(may(debugger, "post", "/troupe/debug/pause") == r.debugs);
  }
}

} // namespace troupe::front
