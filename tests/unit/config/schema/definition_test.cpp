#include "config/schema/definition.hpp"
#include "config/schema/sharing.hpp"
#include "config/schema/walk.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <atomic>
#include <thread>

using namespace troupe;
using namespace troupe::schema;
using json = nlohmann::json;

namespace {

json crd(const char* group, const char* plural, const char* kind,
         const std::vector<std::string>& versions) {
  json out{{"metadata", {{"name", std::string{plural} + "." + group}, {"uid", "u"}}},
           {"spec",
            {{"group", group},
             {"scope", "Namespaced"},
             {"names",
              {{"plural", plural},
               {"kind", kind},
               {"singular", plural},
               {"listKind", std::string{kind} + "List"}}}}}};
  for (const auto& v : versions)
    out["spec"]["versions"].push_back({{"name", v},
                                       {"served", v != "v0"},
                                       {"storage", v == versions.back()},
                                       {"schema", {{"openAPIV3Schema", {{"type", "object"}}}}}});
  return out;
}

std::vector<std::string> versions_of(const catalog& all, std::string_view group) {
  std::vector<std::string> out;
  for (const auto* r : all.resources())
    if (r->group == group)
      out.emplace_back(r->version);
  return out;
}

} // namespace

TEST_CASE("definition: versions stand in Kubernetes' order of their names") {
  std::vector<std::string> names{"foo1",  "v1",        "v11beta2", "v10",      "v2",
                                 "foo10", "v12alpha1", "v3beta1",  "v10beta3", "v11alpha2"};
  std::sort(names.begin(), names.end(), better_version);
  CHECK(names
        == std::vector<std::string>{"v10", "v2", "v1", "v11beta2", "v10beta3", "v3beta1",
                                    "v12alpha1", "v11alpha2", "foo1", "foo10"});
}

TEST_CASE("definition: simple JSON paths are member names, others are none") {
  CHECK(member_path(".spec.replicas") == std::vector<std::string>{"spec", "replicas"});
  CHECK(member_path(".metadata.annotations['a/b.c']")
        == std::vector<std::string>{"metadata", "annotations", "a/b.c"});
  CHECK(member_path(R"(.a\.b.c)") == std::vector<std::string>{"a.b", "c"});
  for (const char* bad : {"", "spec", ".", ".a..b", ".a[0]", ".a[*]", ".a[?(@.b)]", ".a['b"})
    CHECK_MESSAGE(!member_path(bad), bad);
}

TEST_CASE("definition: a catalog has the built-in kinds and, behind them, the defined ones") {
  auto base = built_in();
  auto all = with_definitions(
    base, {compile(crd("z.example.com", "widgets", "Widget", {"v1beta1", "v1", "v2alpha1"}), *base),
           compile(crd("a.example.com", "gadgets", "Gadget", {"v0", "v1"}), *base)});
  CHECK(all->resources().size() == base->resources().size() + 4);
  CHECK(versions_of(*all, "z.example.com")
        == std::vector<std::string>{"v1", "v1beta1", "v2alpha1"});
  CHECK(versions_of(*all, "a.example.com") == std::vector<std::string>{"v1"}); // v0 is not served
  const auto* widget = all->find("z.example.com", "v1", "widgets");
  REQUIRE(widget);
  CHECK(widget->custom->stored->version == "v2alpha1");
  CHECK(widget->of->name == "com.example.z.v1.Widget");
  CHECK(all->definition("com.example.z.v1.Widget") == widget->of);
  CHECK(all->by_kind("z.example.com", "v1", "WidgetList")->plural.empty());
  CHECK(all->find("", "v1", "pods") == base->find("", "v1", "pods"));
  CHECK(std::is_sorted(all->definitions().begin(), all->definitions().end(),
                       [](auto* a, auto* b) { return a->name < b->name; }));
}

TEST_CASE("definition: a catalog outlives who made it") {
  catalog_ptr all;
  {
    auto made = compile(crd("z.example.com", "widgets", "Widget", {"v1"}), *built_in());
    all = with_definitions(built_in(), {made});
  }
  auto tree = json::parse(R"({"apiVersion":"z.example.com/v1","kind":"Widget","spec":1})");
  CHECK(unknown_fields(*all->find("z.example.com", "v1", "widgets")->of, tree)
        == std::vector<std::string>{"spec"});
}

TEST_CASE("definition: who holds one kind holds no other") {
  auto other = compile(crd("a.example.com", "gadgets", "Gadget", {"v1"}), *built_in());
  auto all = with_definitions(
    built_in(), {other, compile(crd("z.example.com", "widgets", "Widget", {"v1"}), *built_in())});
  CHECK(catalog_for(*all->find("", "v1", "pods"), all) == built_in());
  const auto* widget = all->find("z.example.com", "v1", "widgets");
  all = catalog_for(*widget, all);
  CHECK(other.use_count() == 1);
  CHECK(all->find("z.example.com", "v1", "widgets") == widget);
}

TEST_CASE("definition: equal parts of schemas are one type, which outlives the first of them") {
  const type meta;
  auto with_items = [&](const json& items) {
    return shared_root({{"properties", {{"a", {{"type", "array"}, {"items", items}}}}}}, meta, "x");
  };
  auto first = with_items({{"maxLength", 1}, {"description", "one"}});
  auto same = with_items({{"maxLength", 1}, {"description", "another"}});
  CHECK(first->find("a")->of == same->find("a")->of);
  CHECK(first->published != same->published);
  CHECK(first->find("a")->of != with_items({{"maxLength", 2}})->find("a")->of);
  first.reset();
  CHECK(same->find("a")->of->element->within->max_length == 1);

  std::atomic<int> wrong = 0;
  auto come_and_go = [&] {
    for (int i = 0; i < 300; ++i)
      if (with_items({{"maxLength", i % 3}})->find("a")->of->element->within->max_length != i % 3)
        ++wrong;
  };
  std::thread beside{come_and_go};
  come_and_go();
  beside.join();
  CHECK(wrong == 0);
}

TEST_CASE("definition: a shared type goes with its last holder") {
  int made = 0;
  auto make = [&](type_home&) { ++made; };
  auto held = shared_type("content", make);
  CHECK(shared_type("content", make) == held);
  held.reset();
  shared_type("content", make);
  CHECK(made == 2);
}

TEST_CASE("definition: formats of strings") {
  struct row {
    const char* format;
    const char* good;
    const char* bad;
  };
  for (const auto& r :
       {row{"date", "2026-11-22", "22.11.2026"}, row{"date-time", "2026-11-22T01:02:03Z", "now"},
        row{"duration", "1h30m", "soon"}, row{"email", "a@b.c", "a b"},
        row{"hostname", "a.example.com", "-a"}, row{"ipv4", "10.0.0.1", "::1"},
        row{"ipv6", "::1", "10.0.0.1"}, row{"cidr", "10.0.0.0/8", "10.0.0.0/33"},
        row{"uri", "https://a/b", "a b"}, row{"byte", "YWJj", "YWJ"},
        row{"mac", "00:11:22:aa:bb:cc", "00:11"},
        row{"uuid", "123e4567-e89b-12d3-a456-426614174000", "123"},
        row{"uuid4", "123e4567-e89b-42d3-a456-426614174000",
            "123e4567-e89b-12d3-a456-426614174000"}}) {
    CHECK_MESSAGE(has_format(r.format, r.good), r.format);
    CHECK_MESSAGE(!has_format(r.format, r.bad), r.format);
  }
  CHECK(has_format("no such format", "anything"));
}
