#include "actors/debug/content.hpp"

#include "actors/client/informer.hpp"
#include "actors/kernel/errors.hpp"
#include "actors/kernel/links/links.hpp"
#include "config/codec/json.hpp"

#include <charconv>

namespace troupe::debug {
namespace {

constexpr auto masked = "aGlkZGVu"; // "hidden" in base64: a Secret stays one
constexpr std::array event_names{"ADDED", "MODIFIED", "DELETED", "BOOKMARK", "ERROR"};

/// Null when there is none.
json* member(json* of, const char* key) {
  return of && of->is_object() && of->contains(key) ? &(*of)[key] : nullptr;
}

void mask(json* value) {
  if (value && !value->is_null() && *value != "")
    *value = masked;
}

void mask_secret(json& tree) {
  if (tree.is_array()) // a JSON patch
    for (auto& operation : tree)
      mask(member(&operation, "value"));
  for (const auto* part : {"data", "stringData"})
    if (auto* values = member(&tree, part))
      for (const auto& one : values->items())
        if (one.key() != "ca.crt" && one.key() != "namespace") // public; a controller compares them
          mask(&one.value());
}

void conceal(json& tree, bool secret) { // NOLINT(misc-no-recursion): as deep as read_json allows
  if (const auto* kind = member(&tree, "kind"))
    secret = secret || *kind == "Secret" || *kind == "SecretList";
  if (secret)
    mask_secret(tree);
  auto* metadata = member(&tree, "metadata");
  if (member(metadata, "managedFields"))
    metadata->erase("managedFields");
  // Also where only the metadata is sent, this has all of a Secret.
  auto* applied =
    member(member(metadata, "annotations"), "kubectl.kubernetes.io/last-applied-configuration");
  if (applied && (secret || line_of(*applied).find(R"(\"kind\":\"Secret\")") != std::string::npos))
    mask(applied);
  for (const auto* part : {"spec", "status"}) // TokenReview, TokenRequest
    mask(member(member(&tree, part), "token"));
  for (const auto* part : {"items", "rows"})
    if (auto* all = member(&tree, part); all && all->is_array())
      for (auto& one : *all)
        conceal(one, secret);
  if (auto* of_row = member(&tree, "object"))
    conceal(*of_row, secret);
}

json length_of(std::string_view bytes) { return "(" + std::to_string(bytes.size()) + " bytes)"; }

json shown_events(const std::vector<api::event>& all, std::size_t most) {
  auto out = json::array();
  std::size_t bytes = 0;
  for (const auto& e : all) {
    bytes += e.of && e.of->body ? e.of->body->size() : 0;
    if (bytes > most) {
      out.push_back("(" + std::to_string(all.size() - out.size()) + " more)");
      break;
    }
    out.push_back({{"type", event_names.at(static_cast<std::size_t>(e.what))},
                   {"object", e.of && e.of->body ? shown_object(*e.of) : json(e.why.message)}});
  }
  return out;
}

json shown_request(const api::request& r, std::size_t most) {
  constexpr std::array names{
    "get", "list", "watch", "create", "update", "patch", "delete", "deletecollection", "document"};
  return {{"verb", names.at(static_cast<std::size_t>(r.verb))},
          {"resource", r.resource},
          {"subresource", r.subresource},
          {"namespace", r.ns},
          {"name", r.name},
          {"user", r.from.name},
          {"body", r.body.size() > most ? length_of(r.body) : shown_body(r.body, r.resource)}};
}

template <class M> const M* content_as(const caf::type_erased_tuple& content) {
  return content.match_element<M>(0) ? &content.get_as<M>(0) : nullptr;
}

/// Throws what json does when a member is missing.
result<caf::message> informed_from(const json& tree) {
  client::informed::news news{.group = tree.value("group", ""), .resource = tree.at("resource")};
  for (const auto& e : tree.at("events")) {
    auto type =
      std::ranges::find(event_names, e.at("type").get<std::string>()) - event_names.begin();
    if (type > static_cast<int>(api::event::kind::deleted))
      return failure{.reason = reason::bad_request,
                     .message = "the type of an event is ADDED, MODIFIED or DELETED"};
    OR_RETURN(auto object, object_from(e.at("object")));
    news.events.push_back({.what = static_cast<api::event::kind>(type), .of = std::move(object)});
  }
  return caf::make_message(
    client::informed{std::make_shared<const client::informed::news>(std::move(news))});
}

} // namespace

std::string line_of(const json& tree) {
  return tree.dump(-1, ' ', true, json::error_handler_t::replace);
}

json shown_body(std::string_view body, std::string_view resource) {
  if (body.empty())
    return {};
  auto tree = codec::read_json(body);
  if (!tree)
    return length_of(body);
  conceal(*tree, resource == "secrets");
  return std::move(*tree);
}

json shown_object(const api::object& o) {
  auto tree = shown_body(*o.body);
  if (auto* metadata = member(&tree, "metadata"); metadata && metadata->is_object())
    (*metadata)["resourceVersion"] = std::to_string(raw(o.meta.version));
  return tree;
}

result<api::object_ptr> object_from(const json& tree) {
  auto text = [&](const char* at) {
    json::json_pointer path{at};
    return tree.contains(path) && tree[path].is_string() ? tree[path].get<std::string>() : "";
  };
  auto given = text("/metadata/resourceVersion");
  std::uint64_t version = 0;
  if (std::from_chars(given.data(), given.data() + given.size(), version).ec != std::errc{}
      || text("/metadata/name").empty() || text("/kind").empty())
    return failure{.reason = reason::bad_request,
                   .message = "an object needs kind, metadata.name and metadata.resourceVersion"};
  OR_RETURN(auto read, api::parse_object(share(api::encode(tree)), revision{version}));
  return std::make_shared<const api::object>(std::move(read));
}

json shown_envelope(const kernel::envelope& about) {
  constexpr std::array kinds{"tell", "ask", "answer", "own"};
  return {{"type", about.type},
          {"kind", kinds.at(static_cast<std::size_t>(about.kind))},
          {"sender", about.sender},
          {"object", about.object},
          {"cause", std::to_string(raw(about.cause))}};
}

json shown_content(const caf::type_erased_tuple& content, std::size_t most) {
  if (content.size() != 1)
    return {};
  if (const auto* m = content_as<client::informed>(content))
    return {{"group", m->what->group},
            {"resource", m->what->resource},
            {"whole", m->what->whole},
            {"events", shown_events(m->what->events, most)}};
  if (const auto* m = content_as<client::events>(content))
    return {{"events", shown_events(m->list, most)}, {"ended", m->ended}};
  if (const auto* m = content_as<client::call>(content))
    return shown_request(m->what, most);
  if (const auto* m = content_as<client::open_watch>(content))
    return shown_request(m->what, most);
  if (const auto* m = content_as<client::called>(content)) {
    auto body = *m->answer.body;
    return {{"code", m->answer.code},
            {"body", body.size() > most ? length_of(body) : shown_body(body)}};
  }
  if (const auto* m = content_as<caf::error>(content))
    return {{"failure", kernel::to_failure(*m).message}};
  if (const auto* m = content_as<kernel::link_up>(content))
    return {{"peer", m->peer.name}};
  if (const auto* m = content_as<kernel::link_down>(content))
    return {{"peer", m->peer.name}, {"why", m->why.message}};
  auto text = content.stringify(0);
  return text == "<unprintable>" ? json{} : json(text.substr(0, most));
}

const json& injectable() {
  static const auto examples = json::parse(R"({
    "client.informed": {"group": "", "resource": "pods", "events": [{"type": "DELETED", "object": {
      "apiVersion": "v1", "kind": "Pod",
      "metadata": {"namespace": "default", "name": "web-1", "resourceVersion": "1"}}}]},
    "kernel.link_down": {"peer": "node-1", "role": "node"},
    "kernel.link_up": {"peer": "node-1", "role": "node"}})");
  return examples;
}

result<caf::message> make_injected(const std::string& type, std::string_view body) {
  if (!injectable().contains(type)) {
    std::string known;
    for (const auto& one : injectable().items())
      known += " " + one.key();
    return failure{.reason = reason::bad_request, .message = "give one of these types:" + known};
  }
  failure unfit{.reason = reason::bad_request,
                .message = "give the message as JSON like " + injectable()[type].dump()};
  auto tree = codec::read_json(body);
  if (!tree)
    return unfit;
  try {
    if (type == "client.informed")
      return informed_from(*tree);
    kernel::identity peer{tree->at("peer").get<std::string>(),
                          tree->at("role") == "master" ? kernel::role::master : kernel::role::node};
    if (type == "kernel.link_up")
      return caf::make_message(kernel::link_up{peer});
    return caf::make_message(
      kernel::link_down{peer, {.reason = reason::unavailable, .message = "the debugger says so"}});
  } catch (const json::exception&) {
    return unfit;
  }
}

} // namespace troupe::debug
