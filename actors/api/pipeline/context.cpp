#include "actors/api/pipeline/context.hpp"

#include "actors/api/pipeline/conversion.hpp"
#include "actors/api/pipeline/definitions.hpp"
#include "config/api/peek.hpp"
#include "config/codec/json.hpp"

namespace troupe::pipeline {

std::string context::key_in(std::string_view ns, std::string_view name) const {
  return key_of({.group = std::string{stored.group},
                 .plural = std::string{stored.plural},
                 .ns = std::string{of.namespaced ? ns : std::string_view{}},
                 .name = std::string{name}});
}

std::string context::prefix() const {
  return prefix_of(stored.group, stored.plural, of.namespaced ? request.ns : std::string_view{});
}

bool context::built_in() const { return of.custom == nullptr; }

std::string subject(const schema::resource& of, std::string_view name) {
  return of.qualified() + " \"" + std::string{name} + "\"";
}

failure not_found(const context& c, std::string_view name) {
  return {.reason = reason::not_found, .message = subject(c.of, name) + " not found"};
}

failure conflict(const context& c, std::string_view name, std::string_view why) {
  return {.reason = reason::conflict,
          .message = "Operation cannot be fulfilled on " + subject(c.of, name) + ": "
                     + std::string{why.empty() ? "the object has been modified; please apply your "
                                                 "changes to the latest version and try again"
                                               : why}};
}

failure bad_request(std::string message) {
  return {.reason = reason::bad_request, .message = std::move(message)};
}

failure forbidden(const context& c, std::string_view name, std::string_view why) {
  return {.reason = reason::forbidden,
          .message = subject(c.of, name) + " is forbidden: " + std::string{why}};
}

json read_tree(std::string_view body) {
  if (auto tree =
        codec::read_json(body)) // several times faster, but limited to what a client may send
    return std::move(*tree);
  return json::parse(body, nullptr, false);
}

result<found> read_record(const context& c, store::record_ptr record) {
  auto owners = api::managed_fields(record->value);
  auto tree = read_tree(api::without(record->value, owners));
  if (!tree.is_object())
    return failure{.reason = reason::internal,
                   .message =
                     "reading " + std::string{record->key} + ": the stored bytes are no object"};
  if (is_outdated(c, *record))
    bring_up_to_date(c.of, tree);
  convert(c, tree, c.of);
  return found{std::move(record), std::move(tree), owners};
}

result<found> fetch(const context& c, std::string_view ns, std::string_view name) {
  auto record = c.view.get(c.key_in(ns, name));
  if (!record)
    return not_found(c, name);
  return read_record(c, std::move(record));
}

bool speaks_stored(const context& c) { return &c.of == &c.stored; }

json as_stored(const context& c, const json& tree) {
  auto out = tree;
  convert(c, out, c.stored);
  if (c.of.custom)
    bring_up_to_date(c.of, out);
  return out;
}

std::string stored_bytes(const context& c, const json& tree, std::string_view owners) {
  if (speaks_stored(c))
    return api::encode(tree, owners);
  return api::encode(as_stored(c, tree), owners);
}

result<void> require_namespace(context& c, store::transaction& tx) {
  if (!c.of.namespaced)
    return {};
  if (c.request.ns.empty())
    return bad_request("an empty namespace may not be set during creation");
  auto key = key_of({.group = "", .plural = "namespaces", .ns = "", .name = c.request.ns});
  auto record = c.view.get(key);
  if (!record) {
    c.missing_ns = c.request.ns;
    return failure{.reason = reason::not_found,
                   .message = "namespaces \"" + c.request.ns + "\" not found"};
  }
  if (!api::peek_text(record->value, {"metadata", "deletionTimestamp"}).empty()) {
    auto why = "unable to create new content in namespace " + c.request.ns
               + " because it is being terminated";
    auto out = forbidden(c, c.object_name, why);
    out.causes.push_back({.field = "metadata.namespace",
                          .type = "NamespaceTerminating",
                          .message = "namespace " + c.request.ns + " is being terminated"});
    return out;
  }
  tx.when.push_back(store::unchanged(*record));
  return {};
}

} // namespace troupe::pipeline
