#include "config/codec/strict.hpp"

#include "config/base/invariant.hpp"
#include "config/codec/json.hpp"
#include "config/codec/yaml.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <string>
#include <vector>

namespace troupe::codec {
namespace {

failure not_understood(const std::string& path, const std::string& why) {
  return {.reason = reason::invalid, .message = (path.empty() ? "the file" : path) + ": " + why};
}

std::string fields_of_form(const nlohmann::json& form) {
  std::string out;
  for (const auto& field : form.items())
    out += (out.empty() ? "the fields here are " : ", ") + field.key();
  return out.empty() ? "there are no fields here" : out;
}

/// An unknown key as a message may show it. With a colon or a space left out, the value that
/// follows is part of the key, and that may be a secret.
std::string shown_key(const std::string& key) {
  constexpr std::size_t longest_name = 30; // base64 of a key has a '=' or is longer
  auto end = std::min(key.size(), key.find_first_of(": "));
  if (end > longest_name || key.find_first_of("=+/") < end)
    return "(not shown)";
  return end == key.size() ? key : key.substr(0, end) + " (write KEY: VALUE, with a space)";
}

/// Goes no deeper than the form does.
// NOLINTNEXTLINE(misc-no-recursion)
result<void> check_form(const nlohmann::json& value, const nlohmann::json& form,
                        const std::string& path) {
  if (form.is_object()) {
    if (!value.is_object())
      return not_understood(path, "it must be a mapping of KEY: VALUE");
    for (const auto& field : value.items()) {
      auto before = path.empty() ? path : path + ".";
      if (!form.contains(field.key()))
        return not_understood(before + shown_key(field.key()),
                              "unknown field; " + fields_of_form(form));
      if (!field.value().is_null())
        CHECK_RETURN(check_form(field.value(), form[field.key()], before + field.key()));
    }
  } else if (form.is_array()) {
    if (!value.is_array())
      return not_understood(path, "it must be a list, as in [a, b]");
    for (std::size_t i = 0; i < value.size(); ++i)
      CHECK_RETURN(check_form(value[i], form.front(), path + "[" + std::to_string(i) + "]"));
  } else if (form == "text" && !value.is_string()) {
    return not_understood(path, "it must be a string; put numbers, yes and no in quotes");
  } else if (form == "boolean" && !value.is_boolean()) {
    return not_understood(path, "it must be true or false, without quotes");
  }
  return {};
}

result<nlohmann::json> only_document(std::string_view text, std::vector<std::string>& twice) {
  if (auto tree = read_json(text, &twice); tree && tree->is_object())
    return tree; // tabs may indent JSON, but not YAML
  twice.clear();
  OR_RETURN(auto documents, read_yaml_documents(text, &twice));
  if (documents.size() > 1)
    return not_understood({}, "it has " + std::to_string(documents.size())
                                + " YAML documents; join them into one, without --- between");
  return documents.empty() ? nlohmann::json{} : std::move(documents.front());
}

} // namespace

result<nlohmann::json> read_strictly(std::string_view text, std::string_view form) {
  auto allowed = read_yaml(form);
  invariant(allowed.has_value(), "the form of a configuration file must be YAML");
  std::vector<std::string> twice;
  OR_RETURN(auto tree, only_document(text, twice));
  if (!twice.empty())
    return not_understood(twice.front(), "it is given twice; keep one");
  if (!tree.is_null())
    CHECK_RETURN(check_form(tree, *allowed, {}));
  return tree;
}

} // namespace troupe::codec
