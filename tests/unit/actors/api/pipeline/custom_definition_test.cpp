// Which CustomResourceDefinitions are accepted: a table, a row for each documented rule.
#include "tests/unit/actors/api/pipeline/custom_world.hpp"

#include <functional>

namespace troupe::pipeline {
namespace {

using change = std::function<void(json& crd)>;

struct rule {
  const char* name;
  change make;
  const char* field;   // of a cause; "": the definition is accepted
  const char* message; // part of it
};

json& version(json& crd) { return crd["spec"]["versions"][0]; }
json& root(json& crd) { return version(crd)["schema"]["openAPIV3Schema"]; }
json& field(json& crd) { return root(crd)["properties"]["spec"]; }
/// spec has one field of this schema.
change with_field(const char* schema) {
  return [schema](json& crd) {
    field(crd) = {{"type", "object"}, {"properties", {{"f", json::parse(schema)}}}};
  };
}

#define AT "spec.validation.openAPIV3Schema"
#define F AT ".properties[spec].properties[f]"

const rule rules[] = {
  // -- names
  {"the name is PLURAL.GROUP", [](json& c) { c["metadata"]["name"] = "other.stable.example.com"; },
   "metadata.name", "must be spec.names.plural+\".\"+spec.group"},
  {"the group is a domain with a dot",
   [](json& c) {
     c["spec"]["group"] = "example";
     c["metadata"]["name"] = "widgets.example";
   },
   "spec.group", "should be a domain with at least one dot"},
  {"groups of Kubernetes need an approval",
   [](json& c) {
     c["spec"]["group"] = "widgets.k8s.io";
     c["metadata"]["name"] = "widgets.widgets.k8s.io";
   },
   "metadata.annotations[api-approved.kubernetes.io]", "protected groups must have approval"},
  {"approved groups of Kubernetes may be defined",
   [](json& c) {
     c["spec"]["group"] = "widgets.k8s.io";
     c["metadata"]["name"] = "widgets.widgets.k8s.io";
     c["metadata"]["annotations"]["api-approved.kubernetes.io"] = "https://example.com/1";
   },
   "", ""},
  {"a built-in kind is not defined again",
   [](json& c) {
     c["spec"]["group"] = "networking.k8s.io";
     c["spec"]["names"] = {{"plural", "ingresses"}, {"kind", "Widget"}};
     c["metadata"]["name"] = "ingresses.networking.k8s.io";
     c["metadata"]["annotations"]["api-approved.kubernetes.io"] = "https://example.com/1";
   },
   "spec.names.plural", "is built into this server"},
  {"the plural is a DNS label", [](json& c) { c["spec"]["names"]["plural"] = "Widgets"; },
   "spec.names.plural", "DNS-1035 label"},
  {"the kind may have capitals", [](json& c) { c["spec"]["names"]["kind"] = "WidGet"; }, "", ""},
  {"the kind is else a DNS label", [](json& c) { c["spec"]["names"]["kind"] = "Wid_get"; },
   "spec.names.kind", "may have mixed case, but should otherwise match"},
  {"kind and list kind differ", [](json& c) { c["spec"]["names"]["listKind"] = "Widget"; },
   "spec.names.listKind", "kind and listKind may not be the same"},
  {"short names are DNS labels", [](json& c) { c["spec"]["names"]["shortNames"] = {"W"}; },
   "spec.names.shortNames[0]", "DNS-1035 label"},
  {"categories are DNS labels", [](json& c) { c["spec"]["names"]["categories"] = {"A B"}; },
   "spec.names.categories[0]", "DNS-1035 label"},
  {"the scope is Cluster or Namespaced", [](json& c) { c["spec"]["scope"] = "Global"; },
   "spec.scope", "supported values: \"Cluster\", \"Namespaced\""},
  // -- versions
  {"there is a version", [](json& c) { c["spec"]["versions"] = json::array(); }, "spec.versions",
   "must have at least one version"},
  {"exactly one version is stored", [](json& c) { version(c)["storage"] = false; }, "spec.versions",
   "exactly one version marked as storage version"},
  {"version names are unique",
   [](json& c) {
     c["spec"]["versions"].push_back(version(c));
     c["spec"]["versions"][1]["storage"] = false;
   },
   "spec.versions[1].name", "Duplicate value: \"v1\""},
  {"a version's name is a DNS label", [](json& c) { version(c)["name"] = "V1"; },
   "spec.versions[0].name", "DNS-1035 label"},
  {"a deprecation warning needs a deprecated version",
   [](json& c) { version(c)["deprecationWarning"] = "old"; }, "spec.versions[0].deprecationWarning",
   "can only be set for deprecated versions"},
  {"every version has a schema", [](json& c) { version(c).erase("schema"); },
   "spec.versions[0].schema.openAPIV3Schema", "schemas are required"},
  {"unknown fields are not kept by a flag",
   [](json& c) { c["spec"]["preserveUnknownFields"] = true; }, "spec.preserveUnknownFields",
   "must be false"},
  {"a webhook that converts must be somewhere",
   [](json& c) {
     c["spec"]["conversion"] = {{"strategy", "Webhook"}};
   },
   "spec.conversion.webhook.clientConfig", "exactly one of url or service is required"},
  {"other strategies are unknown",
   [](json& c) {
     c["spec"]["conversion"] = {{"strategy", "Magic"}};
   },
   "spec.conversion.strategy", "Unsupported value: \"Magic\""},
  // -- structural schemas
  {"the root has a type", [](json& c) { root(c).erase("type"); }, AT ".type",
   "must not be empty at the root"},
  {"the root is an object",
   [](json& c) {
     root(c) = {{"type", "array"}, {"items", {{"type", "string"}}}};
   },
   AT ".type", "must be object at the root"},
  {"a field has a type", with_field(R"({"description":"x"})"), F ".type",
   "must not be empty for specified object fields"},
  {"an element has a type", with_field(R"({"type":"array","items":{}})"), F ".items.type",
   "must not be empty for specified array items"},
  {"an array says of what", with_field(R"({"type":"array"})"), F ".items", "must be specified"},
  {"int-or-string stands for a type", with_field(R"({"x-kubernetes-int-or-string":true})"), "", ""},
  {"int-or-string may stand beside a type",
   with_field(R"({"type":"string","x-kubernetes-int-or-string":true})"), "", ""},
  {"versions that differ are named",
   [](json& c) {
     c["spec"]["versions"].push_back(version(c));
     c["spec"]["versions"][1]["name"] = "v2";
     c["spec"]["versions"][1]["storage"] = false;
     with_field(R"({"description":"x"})")(c);
   },
   "spec.versions[0].schema.openAPIV3Schema.properties[spec].properties[f].type",
   "must not be empty"},
  {"preserved fields stand for a type",
   with_field(R"({"x-kubernetes-preserve-unknown-fields":true})"), "", ""},
  {"a type is one of six", with_field(R"({"type":"float"})"), F ".type",
   "Unsupported value: \"float\""},
  {"null is no type", with_field(R"({"type":"null"})"), F ".type", "use nullable"},
  {"no references", with_field(R"({"$ref":"#/a","type":"string"})"), F ".$ref",
   "$ref is not supported"},
  {"no uniqueItems", with_field(R"({"type":"array","uniqueItems":true,"items":{"type":"string"}})"),
   F ".uniqueItems", "runtime complexity becomes quadratic"},
  {"a rule fits the type",
   with_field(R"({"type":"string","x-kubernetes-validations":[{"rule":"self != 1"}]})"),
   F ".x-kubernetes-validations[0].rule", "found no matching overload"},
  {"additionalProperties are not refused",
   with_field(R"({"type":"object","additionalProperties":false})"), F ".additionalProperties",
   "cannot be set to false"},
  {"additionalProperties and properties exclude each other",
   with_field(
     R"({"type":"object","additionalProperties":{"type":"string"},"properties":{"a":{"type":"string"}}})"),
   F ".additionalProperties", "mutual exclusive"},
  {"a pattern is a regular expression", with_field(R"x({"type":"string","pattern":"("})x"),
   F ".pattern", "must be a valid regular expression"},
  {"validations have no type of their own",
   with_field(
     R"({"type":"object","properties":{"a":{"type":"string"}},"anyOf":[{"properties":{"a":{"type":"string"}}}]})"),
   F ".anyOf[0].properties[a].type", "must be empty to be structural"},
  {"validations have no default", with_field(R"({"type":"string","allOf":[{"default":"x"}]})"),
   F ".allOf[0].default", "must be undefined to be structural"},
  {"validations name only fields that have a type",
   with_field(R"({"type":"object","properties":{},"anyOf":[{"properties":{"b":{"enum":[1]}}}]})"),
   F ".anyOf[0].properties[b]", "Required value"},
  {"integer and string are told as int-or-string only",
   with_field(
     R"({"anyOf":[{"type":"integer"},{"type":"string"}],"x-kubernetes-int-or-string":true})"),
   "", ""},
  {"metadata is not described",
   [](json& c) {
     root(c)["properties"]["metadata"] = {{"type", "object"},
                                          {"properties", {{"labels", {{"type", "object"}}}}}};
   },
   AT ".properties[metadata]", "must not specify anything other than name and generateName"},
  {"metadata.name may be restricted",
   [](json& c) {
     root(c)["properties"]["metadata"] = {
       {"type", "object"}, {"properties", {{"name", {{"type", "string"}, {"maxLength", 9}}}}}};
   },
   "", ""},
  {"an embedded resource is an object",
   with_field(R"({"type":"string","x-kubernetes-embedded-resource":true})"), F ".type",
   "must be object if x-kubernetes-embedded-resource is true"},
  {"preserve-unknown-fields is true or not there",
   with_field(R"({"type":"object","x-kubernetes-preserve-unknown-fields":false})"),
   F ".x-kubernetes-preserve-unknown-fields", "must be true or undefined"},
  // -- lists and maps of server-side apply
  {"a list that is a map has keys",
   with_field(R"({"type":"array","x-kubernetes-list-type":"map","items":{"type":"object"}})"),
   F ".x-kubernetes-list-map-keys", "must not be empty if x-kubernetes-list-type is map"},
  {"a key is a property",
   with_field(
     R"({"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["k"],"items":{"type":"object"}})"),
   F ".x-kubernetes-list-map-keys[0]", "entries must all be names of item properties"},
  {"a key is required or has a default",
   with_field(
     R"({"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["k"],
         "items":{"type":"object","properties":{"k":{"type":"string"}}}})"),
   F ".items.properties[k].default", "must have a default or be a required property"},
  {"keys are of lists that are maps",
   with_field(
     R"({"type":"array","x-kubernetes-list-map-keys":["k"],"items":{"type":"object","properties":{"k":{"type":"string"}}}})"),
   F ".x-kubernetes-list-type", "must be map if x-kubernetes-list-map-keys is non-empty"},
  {"a list type is of an array", with_field(R"({"type":"object","x-kubernetes-list-type":"set"})"),
   F ".type", "must be array if x-kubernetes-list-type is specified"},
  {"a set's objects are atomic",
   with_field(R"({"type":"array","x-kubernetes-list-type":"set","items":{"type":"object"}})"),
   F ".items.x-kubernetes-map-type", "must be atomic"},
  {"a map type is known", with_field(R"({"type":"object","x-kubernetes-map-type":"odd"})"),
   F ".x-kubernetes-map-type", "supported values: \"atomic\", \"granular\""},
  // -- defaults
  {"a default has its field's type", with_field(R"({"type":"integer","default":"x"})"),
   F ".default", "must be of type integer"},
  {"a default is in bounds", with_field(R"({"type":"integer","default":0,"minimum":1})"),
   F ".default", "should be greater than or equal to 1"},
  {"a default has no fields that would go",
   with_field(R"({"type":"object","properties":{},"default":{"x":1}})"), F ".default",
   "must not have unspecified fields"},
  // -- subresources, columns, selectable fields
  {"scale's path leads below spec",
   [](json& c) {
     version(c)["subresources"]["scale"] = {{"specReplicasPath", ".replicas"},
                                            {"statusReplicasPath", ".status.replicas"}};
   },
   "spec.subresources.scale.specReplicasPath", "should be a json path under .spec"},
  {"scale's status path leads below status",
   [](json& c) {
     version(c)["subresources"]["scale"] = {{"specReplicasPath", ".spec.replicas"},
                                            {"statusReplicasPath", ".spec.replicas"}};
   },
   "spec.subresources.scale.statusReplicasPath", "should be a json path under .status"},
  {"a column has a type of five",
   [](json& c) {
     version(c)["additionalPrinterColumns"] =
       json::array({{{"name", "A"}, {"type", "text"}, {"jsonPath", ".spec.a"}}});
   },
   "spec.additionalPrinterColumns[0].type", "must be one of boolean,date,integer,number,string"},
  {"a column has a path",
   [](json& c) {
     version(c)["additionalPrinterColumns"] =
       json::array({{{"name", "A"}, {"type", "string"}, {"jsonPath", "spec.a"}}});
   },
   "spec.additionalPrinterColumns[0].jsonPath", "simple JSON path"},
  {"a selectable field is there",
   [](json& c) {
     version(c)["selectableFields"] = json::array({{{"jsonPath", ".spec.no"}}});
   },
   "spec.selectableFields[0].jsonPath", "is an invalid path"},
  {"a selectable field is a scalar",
   [](json& c) {
     version(c)["selectableFields"] = json::array({{{"jsonPath", ".spec"}}});
   },
   "spec.selectableFields[0].jsonPath", "must point to a field of type string, boolean or integer"},
};

} // namespace

TEST_CASE("custom definitions: the documented rules, one by one") {
  for (const auto& r : rules) {
    CAPTURE(r.name);
    custom_world w;
    auto crd = widgets();
    r.make(crd);
    auto made = w.post(extensions, "v1", definitions, "", crd);
    auto causes = causes_of(made);
    CAPTURE(causes);
    if (*r.field == 0) {
      CHECK(made.code == 201);
      continue;
    }
    CHECK(made.code == 422);
    bool found = false;
    for (const auto& c : made.body["details"].value("causes", json::array()))
      found = found
              || (c.value("field", "") == r.field
                  && c.value("message", "").find(r.message) != std::string::npos);
    CHECK(found);
  }
  CHECK(std::size(rules) >= 60);
}

TEST_CASE("custom definitions: what a new one is given") {
  custom_world w;
  auto made = w.post(extensions, "v1", definitions, "", widgets());
  REQUIRE(made.code == 201);
  CHECK(made.body["spec"]["names"]["singular"] == "widget");
  CHECK(made.body["spec"]["names"]["listKind"] == "WidgetList");
  CHECK(made.body["spec"]["conversion"]["strategy"] == "None");
  CHECK(made.body["status"]["storedVersions"] == json{"v1"});
  CHECK(made.body["metadata"]["generation"] == 1);
  CHECK(w.read_one("a").code == 404); // not established yet
}

TEST_CASE("custom definitions: group, plural and an established scope and kind stay") {
  custom_world w;
  w.define(widgets());
  CHECK(causes_of(w.change({{"scope", "Cluster"}})).find("spec.scope: ") == 0);
  CHECK(causes_of(w.change({{"names", {{"kind", "Gadget"}}}})).find("spec.names.kind: ") == 0);
  CHECK(w.change({{"group", "other.example.com"}}).code == 422);
  CHECK(w.change({{"names", {{"shortNames", {"wdg"}}}}}).code == 200);
}

TEST_CASE("custom definitions: versions that objects were stored in are remembered and stay") {
  custom_world w;
  w.define(widgets());
  auto versions = widgets()["spec"]["versions"];
  versions.push_back(versions[0]);
  versions[0]["storage"] = false;
  versions[1]["name"] = "v2";
  auto changed = w.change({{"versions", versions}});
  REQUIRE(changed.code == 200);
  CHECK(changed.body["status"]["storedVersions"] == json{"v1", "v2"});
  CHECK(changed.body["metadata"]["generation"] == 2);
  versions.erase(0);
  auto refused = w.change({{"versions", versions}});
  CHECK(refused.code == 422);
  CHECK(causes_of(refused).find("status.storedVersions[0]: ") == 0);
  w.patch(extensions, "v1", definitions, "", "widgets.stable.example.com", api::patch_type::merge,
          {{"status", {{"storedVersions", {"v2"}}}}}, "status");
  CHECK(w.change({{"versions", versions}}).code == 200);
}

TEST_CASE("custom definitions: a deleted one waits for its objects, and takes no new ones") {
  custom_world w;
  w.define(widgets());
  REQUIRE(w.make(widget("a", json::object())).code == 201);
  auto gone = w.remove(extensions, "v1", definitions, "", "widgets.stable.example.com");
  CHECK(gone.code == 200);
  auto now = w.definition().body;
  CHECK(now["metadata"]["finalizers"] == json{"customresourcecleanup.apiextensions.k8s.io"});
  CHECK(now["status"]["conditions"].back()["type"] == "Terminating");
  auto refused = w.make(widget("b", json::object()));
  CHECK(refused.code == 405);
  CHECK(refused.message() == "create not allowed while custom resource definition is terminating");
  CHECK(w.read_one("a").code == 200);
  CHECK(w.remove(widgets_group, "v1", "widgets", "default", "a").code == 200);
}

} // namespace troupe::pipeline
