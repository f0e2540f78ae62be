// What becomes of custom objects: writes, subresources, columns, versions, changed schemas.
#include "tests/unit/actors/api/pipeline/custom_world.hpp"

namespace troupe::pipeline {

TEST_CASE("custom objects: strict, warning and ignoring of unknown fields") {
  custom_world w;
  w.define(widgets(schema_with(R"({"type":"string"})")));
  auto with = [&](api::validation how) {
    auto r = w.request(api::verb::create, widgets_group, "v1", "widgets", "default");
    r.options.fields = how;
    r.body = widget("a", {{"odd", 1}}).dump();
    return w.run(r);
  };
  auto strict = with(api::validation::strict);
  CHECK(strict.code == 400);
  CHECK(strict.message().find("strict decoding error: unknown field \"spec.odd\"")
        != std::string::npos);
  auto warned = with(api::validation::warn);
  CHECK(warned.code == 201);
  CHECK(warned.warnings == std::vector<std::string>{"unknown field \"spec.odd\""});
  w.remove(widgets_group, "v1", "widgets", "default", "a");
  CHECK(with(api::validation::ignore).warnings.empty());
}

TEST_CASE("custom objects: metadata is checked as anybody's") {
  custom_world w;
  w.define(widgets());
  CHECK(w.make(widget("Not A Name", json::object())).code == 422);
  auto odd = widget("a", json::object());
  odd["metadata"]["labels"] = {{"x", 1}};
  CHECK(w.make(odd).code == 400);
}

TEST_CASE("custom objects: update, patches, and strategic merge is 415") {
  custom_world w;
  w.define(widgets());
  auto made = w.make(widget("a", {{"x", 1}, {"y", 2}}));
  REQUIRE(made.code == 201);
  auto changed = made.body;
  changed["spec"]["x"] = 5;
  auto put = w.put(widgets_group, "v1", "widgets", changed);
  CHECK(put.code == 200);
  CHECK(put.body["metadata"]["generation"] == 2);
  changed["metadata"].erase("resourceVersion");
  CHECK(w.put(widgets_group, "v1", "widgets", changed).code == 422); // must be specified
  CHECK(w.merge("a", {{"spec", {{"y", nullptr}}}}).body["spec"] == json{{"x", 5}});
  auto json_patch = w.patch(widgets_group, "v1", "widgets", "default", "a", api::patch_type::json,
                            json::array({{{"op", "replace"}, {"path", "/spec/x"}, {"value", 6}}}));
  CHECK(json_patch.body["spec"] == json{{"x", 6}});
  CHECK(w.patch(widgets_group, "v1", "widgets", "default", "a", api::patch_type::strategic,
                {{"spec", {{"x", 7}}}})
          .code
        == 415);
  auto list = w.list(widgets_group, "v1", "widgets", "default");
  CHECK(list.body["kind"] == "WidgetList");
  CHECK(list.body["items"][0]["kind"] == "Widget"); // unlike built-in kinds
}

TEST_CASE("custom objects: server-side apply merges maps of a list by their keys") {
  custom_world w;
  w.define(widgets(schema_with(
    R"({"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["k"],
        "items":{"type":"object","required":["k"],
                 "properties":{"k":{"type":"string"},"v":{"type":"integer"}}}})")));
  auto entry = [](const char* key, int value) {
    return widget("a", {{"f", json::array({{{"k", key}, {"v", value}}})}});
  };
  CHECK(w.apply(entry("one", 1), "alice").code == 201);
  auto both = w.apply(entry("two", 2), "bob");
  CHECK(both.body["spec"]["f"].size() == 2);
  auto conflict = w.apply(entry("one", 9), "bob");
  CHECK(conflict.code == 409);
  CHECK(conflict.message().find(".spec.f[k=\"one\"].v") != std::string::npos);
  CHECK(w.apply(entry("one", 9), "bob", true).code == 200);
  CHECK(w.apply(widget("a", {{"odd", 1}}), "bob").message().find("field not declared in schema")
        != std::string::npos);
}

TEST_CASE("custom objects: the status subresource is apart, and does not count as a generation") {
  custom_world w;
  auto crd = widgets();
  auto& v = crd["spec"]["versions"][0];
  v["subresources"]["status"] = json::object();
  v["schema"]["openAPIV3Schema"]["properties"]["status"] = {
    {"type", "object"}, {"properties", {{"done", {{"type", "integer"}, {"minimum", 0}}}}}};
  w.define(crd);
  auto object = widget("a", {{"x", 1}});
  object["status"] = {{"done", 1}};
  CHECK(!w.make(object).body.contains("status"));
  auto told = w.merge("a", {{"status", {{"done", 2}}}, {"spec", {{"x", 9}}}}, "status");
  CHECK(told.body["status"]["done"] == 2);
  CHECK(told.body["spec"]["x"] == 1);
  CHECK(told.body["metadata"]["generation"] == 1);
  CHECK(w.merge("a", {{"status", {{"done", -1}}}}, "status").code == 422);
  auto kept = w.merge("a", {{"status", {{"done", 7}}}, {"spec", {{"x", 2}}}});
  CHECK(kept.body["status"]["done"] == 2);
  CHECK(kept.body["metadata"]["generation"] == 2);
}

TEST_CASE("custom objects: without a status subresource the status is a field like any") {
  custom_world w;
  auto crd = widgets();
  crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["status"] = {
    {"type", "object"}, {"x-kubernetes-preserve-unknown-fields", true}};
  w.define(crd);
  w.make(widget("a", json::object()));
  CHECK(w.merge("a", {{"status", {{"done", 1}}}}).body["metadata"]["generation"] == 2);
  CHECK(w.merge("a", {{"status", {{"done", 1}}}}, "status").code == 404);
}

TEST_CASE("custom objects: the scale subresource reads and writes where the definition says") {
  custom_world w;
  auto crd = widgets();
  auto& v = crd["spec"]["versions"][0];
  v["subresources"] = {{"scale",
                        {{"specReplicasPath", ".spec.size.wanted"},
                         {"statusReplicasPath", ".status.size"},
                         {"labelSelectorPath", ".status.selector"}}}};
  v["schema"]["openAPIV3Schema"]["properties"]["status"] = {
    {"type", "object"}, {"x-kubernetes-preserve-unknown-fields", true}};
  w.define(crd);
  auto object = widget("a", {{"size", {{"wanted", 3}}}});
  object["status"] = {{"size", 2}, {"selector", "app=a"}};
  REQUIRE(w.make(object).code == 201);
  auto r = w.request(api::verb::get, widgets_group, "v1", "widgets", "default", "a");
  r.subresource = "scale";
  auto scale = w.run(r).body;
  CHECK(scale["kind"] == "Scale");
  CHECK(scale["spec"]["replicas"] == 3);
  CHECK(scale["status"] == json{{"replicas", 2}, {"selector", "app=a"}});
  CHECK(w.merge("a", {{"spec", {{"replicas", 5}}}}, "scale").body["spec"]["replicas"] == 5);
  CHECK(w.read_one("a").body["spec"]["size"]["wanted"] == 5);
}

TEST_CASE("custom objects: columns are the definition's, else Name and Age") {
  custom_world w;
  auto crd = widgets();
  crd["spec"]["versions"][0]["additionalPrinterColumns"] = json::array(
    {{{"name", "Size"}, {"type", "integer"}, {"jsonPath", ".spec.size"}},
     {{"name", "Odd"}, {"type", "integer"}, {"jsonPath", ".spec.name"}, {"priority", 1}}});
  w.define(crd);
  w.make(widget("a", {{"size", 3}, {"name", "x"}}));
  auto r = w.request(api::verb::list, widgets_group, "v1", "widgets", "default");
  r.answer.transform = api::wanted::transform::table;
  auto table = w.run(r).body;
  CHECK(table["columnDefinitions"][1]["name"] == "Size");
  CHECK(table["columnDefinitions"][2]["priority"] == 1);
  CHECK(table["rows"][0]["cells"] == json{"a", 3, nullptr});
  w.change({{"versions", widgets()["spec"]["versions"]}});
  CHECK(w.run(r).body["columnDefinitions"][1]["name"] == "Age");
}

TEST_CASE("custom objects: selectable fields select, others are refused") {
  custom_world w;
  auto crd = widgets(schema_with(R"({"type":"object","properties":{"color":{"type":"string"}}})"));
  crd["spec"]["versions"][0]["selectableFields"] = json::array({{{"jsonPath", ".spec.f.color"}}});
  REQUIRE(w.define(crd).code == 200);
  w.make(widget("a", {{"f", {{"color", "red"}}}}));
  w.make(widget("b", {{"f", {{"color", "blue"}}}}));
  auto red =
    w.list(widgets_group, "v1", "widgets", "default", {.field_selector = "spec.f.color=red"});
  CHECK(red.body["items"].size() == 1);
  auto odd = w.list(widgets_group, "v1", "widgets", "default", {.field_selector = "spec.g=red"});
  CHECK(odd.code == 400);
  CHECK(odd.message() == "field label not supported: spec.g");
}

TEST_CASE("custom objects: versions differ in their apiVersion; a deprecated one warns") {
  custom_world w;
  auto crd = widgets();
  auto& versions = crd["spec"]["versions"];
  versions.push_back(versions[0]);
  versions[1]["name"] = "v1beta1";
  versions[1]["storage"] = false;
  versions[1]["deprecated"] = true;
  w.define(crd);
  REQUIRE(w.make(widget("a", {{"x", 1}})).code == 201);
  auto old = w.read_one("a", "v1beta1");
  CHECK(old.body["apiVersion"] == "stable.example.com/v1beta1");
  CHECK(old.body["spec"]["x"] == 1);
  CHECK(old.warnings
        == std::vector<std::string>{
          "stable.example.com/v1beta1 Widget is deprecated; use stable.example.com/v1 Widget"});
  auto made =
    w.post(widgets_group, "v1beta1", "widgets", "default", widget("b", {{"x", 2}}, "v1beta1"));
  CHECK(made.code == 201);
  CHECK(w.read_one("b").body["apiVersion"] == "stable.example.com/v1");
  versions[1]["served"] = false;
  w.change({{"versions", versions}});
  CHECK(w.read_one("a", "v1beta1").code == 404);
}

TEST_CASE("custom objects: who takes only protobuf gets 406, who takes JSON too gets that") {
  custom_world w;
  w.define(widgets());
  w.make(widget("a", json::object()));
  using transform = decltype(api::wanted::transform);
  const std::string refusal =
    "only the following media types are accepted: application/json, application/yaml";
  for (auto verb : {api::verb::get, api::verb::list, api::verb::remove}) {
    auto name = verb == api::verb::list ? "" : "a";
    auto r = w.request(verb, widgets_group, "v1", "widgets", "default", name);
    r.answer.as = api::media::protobuf;
    auto refused = w.run(r);
    CHECK(refused.code == 406);
    CHECK(refused.body["reason"] == "NotAcceptable");
    CHECK(refused.message() == refusal);
    CHECK(!refused.body.contains("details"));
    r.answer.transform = transform::partial_metadata;
    if (verb == api::verb::get)
      CHECK(w.run(r).code == 200); // metadata has a protobuf form, whatever it is of
    r.answer = {.as = api::media::protobuf, .instead = api::media::json};
    auto given = w.run(r);
    CHECK(given.code == 200);
    CHECK(given.body.is_object());
  }
  CHECK(w.read_one("a").code == 404); // only the last deletion was one
}

TEST_CASE("custom objects: protobuf is 415") {
  custom_world w;
  w.define(widgets());
  auto r = w.request(api::verb::create, widgets_group, "v1", "widgets", "default");
  r.body_as = api::media::protobuf;
  r.body = "k8s";
  CHECK(w.run(r).code == 415);
}

TEST_CASE(
  "custom objects: a changed schema prunes and defaults what was stored before, on reading") {
  custom_world w;
  w.define(widgets(schema_with(R"({"type":"string"})")));
  w.make(widget("a", {{"f", "x"}}));
  auto versions = widgets(
    json{{"type", "object"},
         {"properties", {{"g", {{"type", "integer"}, {"default", 4}}}}}})["spec"]["versions"];
  REQUIRE(w.change({{"versions", versions}}).code == 200);
  CHECK(w.read_one("a").body["spec"] == json{{"g", 4}});
  auto list = w.list(widgets_group, "v1", "widgets", "default");
  CHECK(list.body["items"][0]["spec"] == json{{"g", 4}});
}

TEST_CASE("custom objects: what became invalid may stay as it is, but not change") {
  custom_world w;
  w.define(widgets(schema_with(R"({"type":"integer"})")));
  w.make(widget("a", {{"f", 1}}));
  auto versions = widgets(schema_with(R"({"type":"integer","minimum":5})"))["spec"]["versions"];
  w.change({{"versions", versions}});
  CHECK(w.merge("a", {{"metadata", {{"labels", {{"l", "1"}}}}}}).code == 200);
  CHECK(w.merge("a", {{"spec", {{"f", 2}}}}).code == 422);
  CHECK(w.make(widget("b", {{"f", 1}})).code == 422);
}

TEST_CASE("custom objects: a write that was decided under an old schema does not slip in") {
  custom_world w;
  w.define(widgets(schema_with(R"({"type":"integer"})")));
  auto versions = widgets(schema_with(R"({"type":"integer","minimum":5})"))["spec"]["versions"];
  w.meanwhile = [&] { w.change({{"versions", versions}}); };
  CHECK(w.make(widget("a", {{"f", 1}})).code == 422);
  CHECK(w.read_one("a").code == 404);
}

TEST_CASE("custom objects: an open watch outlives a change of the schema") {
  custom_world w;
  w.define(widgets(schema_with(R"({"type":"string"})")));
  w.make(widget("a", {{"f", "x"}}));
  auto r = w.request(api::verb::watch, widgets_group, "v1", "widgets", "default");
  auto begun = w.step_of(r);
  auto& plan = std::get<watch_plan>(begun);
  auto versions = widgets(
    json{{"type", "object"}, {"properties", {{"g", {{"type", "integer"}}}}}})["spec"]["versions"];
  w.change({{"versions", versions}});
  auto made = w.make(widget("b", {{"g", 4}}));
  REQUIRE(made.code == 201);
  auto record = w.store.view()->get("/registry/stable.example.com/widgets/default/b");
  REQUIRE(record);
  auto seen = see({.at = record->modified, .now = record, .before = nullptr, .cause = {}});
  REQUIRE(seen);
  auto event = event_of(*seen, plan);
  REQUIRE(event);
  CHECK(encode_event(*event, plan, w.now, true).find("\"g\":4") != std::string::npos);
}

TEST_CASE("custom kinds: a catalog lives for as long as the kinds are the same") {
  custom_world w;
  w.define(widgets());
  auto first = w.kinds->all(*w.store.view());
  CHECK(first->find(widgets_group, "v1", "widgets"));
  CHECK(first->by_kind(widgets_group, "v1", "WidgetList"));
  auto before = w.store.view();
  w.patch(extensions, "v1", definitions, "", "widgets.stable.example.com", api::patch_type::merge,
          {{"metadata", {{"labels", {{"a", "b"}}}}}});
  CHECK(w.kinds->all(*w.store.view()) == first); // not what its kinds are made of
  auto versions = widgets()["spec"]["versions"];
  versions[0]["name"] = "v2";
  versions.push_back(widgets()["spec"]["versions"][0]);
  versions[1]["storage"] = false;
  w.change({{"versions", versions}});
  auto second = w.kinds->of(*w.store.view(), widgets_group, "v2", "widgets").catalog;
  CHECK(second->find(widgets_group, "v2", "widgets"));
  CHECK(second->find(widgets_group, "v1", "widgets")->custom->stored->version == "v2");
  // a view of the past has the kinds of its time, and does not bring them back
  CHECK(!w.kinds->of(*before, widgets_group, "v2", "widgets")
           .catalog->find(widgets_group, "v2", "widgets"));
  CHECK(w.kinds->newest() == second);
  CHECK(w.kinds->of(*w.store.view(), "", "v1", "pods").catalog == schema::built_in());
}

TEST_CASE("custom objects: of cluster scope they have no namespace") {
  custom_world w;
  auto crd = widgets();
  crd["spec"]["scope"] = "Cluster";
  w.define(crd);
  auto object = widget("a", json::object());
  object["metadata"].erase("namespace");
  CHECK(w.post(widgets_group, "v1", "widgets", "", object).code == 201);
  CHECK(w.make(widget("b", json::object())).code == 404);
}

} // namespace troupe::pipeline
