// Public install manifests, object by object, as kubectl creates them. The files are no part of the
// project: where their folder is absent there is nothing to test.
#include "config/versions/manifest.hpp"
#include "tests/support/api_world.hpp"
#include "tests/support/source_dir.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace troupe::pipeline {
namespace {

using namespace support;

const std::filesystem::path folder{source_dir() + "/../shared/manifests"};

std::string text_at(const json& tree, const char* pointer) {
  json::json_pointer at{pointer};
  return tree.contains(at) && tree[at].is_string() ? tree[at].get<std::string>() : std::string{};
}

class installation {
public:
  /// What came of an object: "" when that is what Kubernetes does.
  std::string install(const json& object) {
    if (text_at(object, "/kind").ends_with("List") && object.contains("items")) {
      std::string wrong;
      for (const auto& item : object.value("items", json::array()))
        wrong += install(item);
      return wrong;
    }
    auto version = text_at(object, "/apiVersion");
    auto kind = text_at(object, "/kind");
    auto slash = version.find('/');
    auto group = slash == version.npos ? std::string{} : version.substr(0, slash);
    auto served = world_.kinds->all(*world_.store.view());
    const auto* of = served->by_kind(group, version.substr(slash + 1), kind);
    if (!of)
      return {}; // its definition is not in the file
    auto ns = text_at(object, "/metadata/namespace");
    if (of->namespaced)
      make_namespace(ns.empty() ? ns = "default" : ns);
    auto done = world_.post(group, std::string{of->version}, std::string{of->plural},
                            of->namespaced ? ns : "", object);
    if (done.code == 201 && kind == "CustomResourceDefinition")
      establish(done.body);
    if (done.code == 201 || done.code == 409)
      return {};
    return kind + " " + text_at(object, "/metadata/name") + ": " + done.message().substr(0, 600)
           + "\n";
  }

private:
  void make_namespace(const std::string& name) {
    world_.post("", "v1", "namespaces", "", json{{"metadata", {{"name", name}}}});
  }
  /// What the controller of custom kinds does.
  void establish(const json& definition) {
    json established{{"type", "Established"},
                     {"status", "True"},
                     {"reason", "InitialNamesAccepted"},
                     {"lastTransitionTime", "2026-01-01T00:00:00Z"}};
    world_.patch("apiextensions.k8s.io", "v1", "customresourcedefinitions", "",
                 text_at(definition, "/metadata/name"), api::patch_type::merge,
                 {{"status",
                   {{"acceptedNames", definition["spec"]["names"]},
                    {"conditions", json::array({established})}}}},
                 "status");
  }

  api_world world_;
};

TEST_CASE("manifests: what people install is taken as Kubernetes takes it") {
  if (!std::filesystem::is_directory(folder)) {
    MESSAGE("skipped: there is no " << folder.string());
    return;
  }
  std::vector<std::filesystem::path> files;
  for (const auto& entry : std::filesystem::directory_iterator{folder})
    if (entry.path().extension() == ".yaml")
      files.push_back(entry.path());
  std::sort(files.begin(), files.end());
  REQUIRE(!files.empty());
  for (const auto& file : files) {
    INFO(file.filename().string());
    std::ifstream in{file};
    std::stringstream text;
    text << in.rdbuf();
    auto objects = versions::read_manifests(*schema::built_in(), text.str());
    REQUIRE_MESSAGE(objects, objects.error().message);
    installation all;
    for (const auto& object : *objects) {
      auto wrong = all.install(object.tree);
      CHECK_MESSAGE(wrong.empty(), wrong);
    }
  }
}

} // namespace
} // namespace troupe::pipeline
