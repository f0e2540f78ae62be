// Tables of cases in YAML, whose objects say only how they differ from a usual one (usual.yaml).
#pragma once

#include "config/codec/yaml.hpp"
#include "runtime/host/files.hpp"
#include "tests/support/source_dir.hpp"

#include <nlohmann/json.hpp>

namespace troupe::stories {

using nlohmann::json;

inline json table(const std::string& file) {
  return codec::read_yaml(runtime::text_of(source_dir() + "/tests/unit/actors/volumes/" + file))
    .value();
}

/// Of "claim/a": the usual claim, named a, with the uid uid-a and these changes (a merge patch).
inline json object_of(const std::string& key, const json& changes = json::object()) {
  static const auto usual = table("usual.yaml");
  auto name = key.substr(key.find('/') + 1);
  auto out = usual.at(key.substr(0, key.find('/')));
  out["metadata"]["name"] = name;
  out["metadata"]["uid"] = "uid-" + name;
  out.merge_patch(changes);
  return out;
}

/// Whether `whole` says all that `part` does; null in `part`: it is absent.
inline bool says(const json& whole, const json& part) {
  auto patched = whole;
  patched.merge_patch(part);
  return patched == whole;
}

} // namespace troupe::stories
