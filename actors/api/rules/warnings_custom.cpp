// What is odd in custom kinds: their definitions and their objects.
#include "actors/api/rules/warnings.hpp"

#include <algorithm>
#include <set>

namespace troupe::rules {
namespace {

bool is_recognized(const std::string& type, std::string format) {
  static const std::set<std::string_view> of_texts{
    "bsonobjectid", "byte",        "cidr",         "creditcard", "date",     "datetime", "duration",
    "email",        "hexcolor",    "hostname",     "ipv4",       "ipv6",     "isbn",     "isbn10",
    "isbn13",       "k8slongname", "k8sshortname", "mac",        "password", "rgbcolor", "ssn",
    "uri",          "uuid",        "uuid3",        "uuid4",      "uuid5"};
  if (type == "integer")
    return format == "int32" || format == "int64";
  if (type == "number")
    return format == "float" || format == "double";
  std::erase(format, '-');
  return (type.empty() || type == "string") && of_texts.contains(format);
}

/// `node`: a schema, or a list of them.
void add_unrecognized(const json& node, std::set<std::string>& to) {
  if (!node.is_structured())
    return;
  if (auto format = text_of(node, "format");
      !format.empty() && !is_recognized(text_of(node, "type"), format))
    to.insert(std::move(format));
  for (const auto& part : node.is_array() ? node : member(node, "properties"))
    add_unrecognized(part, to);
  for (const char* key : {"items", "additionalProperties", "allOf", "anyOf", "oneOf", "not"})
    add_unrecognized(member(node, key), to);
}

std::set<std::string> unrecognized_formats(const json& definition) {
  std::set<std::string> out;
  for (const auto& version : member(member(definition, "spec"), "versions"))
    add_unrecognized(member(member(version, "schema"), "openAPIV3Schema"), out);
  return out;
}

} // namespace

void note_definition(const json& tree, notes& out) {
  for (const auto& format : unrecognized_formats(tree))
    out.add("unrecognized format " + in_quotes(format));
}

void note_custom_object(const json& tree, notes& out) {
  for (const auto& one : member(member(tree, "metadata"), "finalizers")) {
    const auto& name = one.get_ref<const std::string&>();
    if (name.find('/') != std::string::npos || name == "orphan" || name == "foregroundDeletion"
        || name == "kubernetes")
      continue;
    out.add("metadata.finalizers: " + in_quotes(name)
            + ": prefer a domain-qualified finalizer name "
            + (name.find('.') == std::string::npos ? "" : "including a path (/) ")
            + "to avoid accidental conflicts with other finalizer writers");
  }
}

} // namespace troupe::rules
