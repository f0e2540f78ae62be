// Tables of cases that are kept as YAML beside their test: a list of rows, each with its `rule`.
#pragma once

#include "config/codec/yaml.hpp"
#include "config/schema/schema.hpp"
#include "tests/support/source_dir.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include <fstream>
#include <set>
#include <sstream>
#include <string>

namespace troupe::support {

/// The YAML of a file below tests/unit.
inline nlohmann::json yaml_of(const std::string& file) {
  std::ifstream in{source_dir() + "/tests/unit/" + file};
  std::stringstream text;
  text << in.rdbuf();
  auto read = codec::read_yaml(text.str());
  REQUIRE_MESSAGE(read, file << ": " << read.error().message);
  return *read;
}

/// Runs `check` over each row of a table that may grow, but not shrink below `least` rows. No two
/// rows show the same rule.
template <class Check> void for_each_rule(const std::string& file, std::size_t least, Check check) {
  auto rows = yaml_of(file);
  std::set<std::string> rules;
  for (const auto& row : rows) {
    auto rule = row["rule"].template get<std::string>();
    INFO(rule);
    CHECK(rules.insert(rule).second);
    check(row);
  }
  CHECK(rows.size() >= least);
}

/// The kind that is written as "v1/Pod" or "apps/v1/Deployment".
inline const schema::resource& kind_of(const std::string& text) {
  auto kind = text.rfind('/');
  auto version = text.rfind('/', kind - 1);
  auto group = version == text.npos ? std::string{} : text.substr(0, version);
  version = version == text.npos ? 0 : version + 1;
  const auto* found =
    schema::built_in()->by_kind(group, text.substr(version, kind - version), text.substr(kind + 1));
  REQUIRE_MESSAGE(found, text);
  return *found;
}

} // namespace troupe::support
