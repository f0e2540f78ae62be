#include "actors/main/install/split.hpp"

#include "config/base/nearest.hpp"
#include "config/codec/strict.hpp"
#include "config/settings/settings.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <yaml-cpp/yaml.h>

namespace troupe::install {
namespace {

failure wrong_setting(std::string why) {
  return {.reason = reason::bad_request, .message = std::move(why)};
}

template <class T> const std::vector<std::string>& keys_of() {
  static const auto all = [] {
    std::vector<std::string> out;
    for (auto& one : settings::describe<T>())
      out.push_back(std::move(one.key));
    return out;
  }();
  return all;
}

template <class T> bool knows(const std::string& key) {
  return std::ranges::count(keys_of<T>(), key) > 0;
}

failure unknown_setting(const std::string& key) {
  std::vector<std::string_view> known{keys_of<settings::master>().begin(),
                                      keys_of<settings::master>().end()};
  known.insert(known.end(), keys_of<settings::node>().begin(), keys_of<settings::node>().end());
  const std::string near{nearest(key, known)};
  return wrong_setting("unknown key \"" + key + "\""
                       + (near.empty() ? "" : ", did you mean \"" + near + "\"?"));
}

/// Who is told `key`, which loses its prefix.
result<std::vector<told*>> route(std::string& key, roles wanted, split_settings& all) {
  const bool only_master = key.starts_with("master.");
  const bool only_node = key.starts_with("node.");
  if (only_master || only_node)
    key.erase(0, key.find('.') + 1);
  if (key == "dataDir")
    return wrong_setting("dataDir cannot be set here: the data goes to /var/lib/troupe, where you "
                         "can mount another disk before");
  const bool of_master = knows<settings::master>(key);
  const bool of_node = knows<settings::node>(key);
  if (!of_master && !of_node)
    return unknown_setting(key);
  std::vector<told*> out;
  if (wanted.master && of_master && !only_node)
    out.push_back(&all.master);
  // The keys that a master is given are not its node's.
  if (wanted.node && of_node && !only_master && (out.empty() || key != "pkiDir"))
    out.push_back(&all.node);
  if (out.empty())
    return wrong_setting(key + " would have no effect: it is a setting of "
                         + (!of_node     ? "masters"
                            : !of_master ? "nodes"
                                         : "masters and nodes")
                         + ", and no such one is meant here");
  for (auto* one : out)
    one->keys.push_back(key);
  return out;
}

result<void> route_entries(const YAML::Node& from, const std::string& prefix, roles wanted,
                           split_settings& all) {
  for (const auto& entry : from) {
    auto key = prefix + entry.first.Scalar();
    if ((key == "master" || key == "node") && entry.second.IsMap()) {
      CHECK_RETURN(route_entries(entry.second, key + ".", wanted, all));
      continue;
    }
    OR_RETURN(auto those, route(key, wanted, all));
    YAML::Emitter line;
    line << YAML::BeginMap << YAML::Key << key << YAML::Value << entry.second << YAML::EndMap;
    for (auto* one : those)
      (one->yaml += line.c_str()) += '\n';
  }
  return {};
}

} // namespace

result<split_settings> split(const std::string& yaml, const std::vector<std::string>& sets,
                             roles wanted) {
  split_settings out;
  if (auto whole = codec::read_strictly(yaml, "any"); !whole)
    return wrong_setting("--config: " + whole.error().message);
  try {
    for (const auto& root : YAML::LoadAll(yaml)) {
      if (!root.IsNull() && !root.IsMap())
        return wrong_setting("--config: expected KEY: VALUE lines");
      CHECK_RETURN(route_entries(root, "", wanted, out));
    }
  } catch (const YAML::Exception& why) {
    return wrong_setting(std::string{"--config: "} + why.what());
  }
  for (const auto& set : sets) {
    const auto at = set.find('=');
    if (at == std::string::npos || at == 0)
      return wrong_setting("--set: \"" + set + "\" is not KEY=VALUE");
    auto key = set.substr(0, at);
    OR_RETURN(auto those, route(key, wanted, out));
    for (auto* one : those)
      one->sets.push_back(key + set.substr(at));
  }
  return out;
}

} // namespace troupe::install
