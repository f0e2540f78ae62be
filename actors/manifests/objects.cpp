#include "actors/manifests/objects.hpp"

#include "config/base/encoding.hpp"
#include "config/base/without_values.hpp"
#include "config/codec/yaml.hpp"
#include "config/versions/manifest.hpp"

#include <algorithm>
#include <sstream>

namespace troupe::manifests {
namespace {

using nlohmann::json;

constexpr std::string_view twice = "it is defined before, in ";

std::string text_at(const json& tree, const char* key) {
  auto found = tree.find(key);
  return found != tree.end() && found->is_string() ? found->get<std::string>() : "";
}

/// Where each document that is not empty begins: behind `---`, or with a brace in the first column.
std::vector<std::size_t> first_lines(const std::string& text) {
  std::vector<std::size_t> out;
  std::istringstream in{text};
  bool between = true;
  std::size_t number = 0;
  for (std::string line; std::getline(in, line);) {
    ++number;
    if (line.starts_with("---") || line.starts_with("...")) {
      between = true;
      line.erase(0, 3);
    }
    const auto first = line.find_first_not_of(" \t\r");
    if (first != std::string::npos && line[first] != '#' && !line.starts_with('%')
        && (std::exchange(between, false) || line.starts_with('{')))
      out.push_back(number);
  }
  return out;
}

failure at_line(std::size_t line, const std::string& what) {
  return {.reason = reason::invalid, .message = "line " + std::to_string(line) + ": " + what};
}

/// The reader names the line of a mistake in the syntax, and the number of a wrong object.
failure located(std::string said, const std::vector<std::size_t>& lines) {
  if (const auto value = said.find("Invalid value"); // more people may read findings than Secrets
      value != std::string::npos && said.find("Secret") < value)
    said = said.substr(0, value) + "it must be a string, and in `data` base64";
  said = without_values(said);
  constexpr std::string_view numbered = "object ";
  if (said.starts_with(numbered)) {
    const auto number = std::strtoull(said.c_str() + numbered.size(), nullptr, 10);
    if (number >= 1 && number <= lines.size())
      return at_line(lines[number - 1], said.substr(said.find(": ") + 2));
  }
  if (said.find("line ") == std::string::npos && lines.size() == 1)
    return at_line(lines.front(), said);
  return {.reason = reason::invalid, .message = said};
}

/// The later value would win unnoticed; where a `---` is missing, a whole object would be lost.
result<void> check_keys(std::string_view text, const std::vector<std::size_t>& lines) {
  std::size_t line = 1;
  auto take_until = [&](std::size_t next) {
    std::size_t end = 0;
    for (; line < next && end < text.size(); ++line)
      end = std::min(text.find('\n', end), text.size() - 1) + 1;
    return std::exchange(text, text.substr(end)).substr(0, end);
  };
  take_until(lines.front());
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const auto document = take_until(i + 1 < lines.size() ? lines[i + 1] : SIZE_MAX);
    if (std::vector<std::string> keys; codec::read_yaml_documents(document, &keys) && !keys.empty())
      return at_line(lines[i], "the key " + keys.front() + " is there twice; is a --- missing?");
  }
  return {};
}

result<void> add_objects(json tree, std::size_t line, std::vector<object>& to) {
  constexpr std::string_view list = "List";
  object one{text_at(tree, "apiVersion"), text_at(tree, "kind"), {}, {}, {}, line};
  if (one.api_version.empty() || one.kind.empty())
    return at_line(line, "an object lacks its apiVersion or kind");
  if (one.kind.ends_with(list) && (one.kind == list || tree.contains("items"))) {
    if (!tree["items"].is_array() && !tree["items"].is_null())
      return at_line(line, "the items of the " + one.kind + " are no list");
    for (auto& item : tree["items"]) {
      if (item.is_object() && one.kind != list) {
        item.emplace("apiVersion", one.api_version);
        item.emplace("kind", one.kind.substr(0, one.kind.size() - list.size()));
      }
      CHECK_RETURN(add_objects(std::move(item), line, to));
    }
    return {};
  }
  auto& meta = tree["metadata"];
  one.name = text_at(meta, "name");
  one.ns = text_at(meta, "namespace");
  if (one.name.empty())
    return at_line(line, "the " + one.kind + " has no metadata.name");
  for (const char* key :
       {"resourceVersion", "uid", "creationTimestamp", "generation", "managedFields", "selfLink"})
    meta.erase(key);
  one.body = tree.dump(-1, ' ', false, json::error_handler_t::replace);
  to.push_back(std::move(one));
  return {};
}

int rank_of(const object& one) {
  static const std::map<std::string_view, int> ranks{{"Namespace", -3},
                                                     {"CustomResourceDefinition", -2},
                                                     {"ConfigMap", -1},
                                                     {"LimitRange", -1},
                                                     {"PriorityClass", -1},
                                                     {"ResourceQuota", -1},
                                                     {"Role", -1},
                                                     {"ClusterRole", -1},
                                                     {"RuntimeClass", -1},
                                                     {"ServiceAccount", -1},
                                                     {"Service", -1},
                                                     {"Secret", -1},
                                                     {"StorageClass", -1},
                                                     {"APIService", 1},
                                                     {"MutatingWebhookConfiguration", 1},
                                                     {"ValidatingWebhookConfiguration", 1}};
  const auto found = ranks.find(one.kind);
  return found == ranks.end() ? 0 : found->second;
}

/// The same in all versions of its kind.
std::string identity_of(const object& one) {
  const auto slash = one.api_version.find('/');
  return one.api_version.substr(0, slash == std::string::npos ? 0 : slash) + '/' + one.kind + '/'
         + (one.ns.empty() ? "default" : one.ns) + '/' + one.name;
}

} // namespace

result<std::vector<object>> objects_in(std::string_view bytes) {
  OR_RETURN(const auto text, to_utf8(bytes));
  const auto lines = first_lines(text);
  std::vector<object> out;
  if (lines.empty())
    return out;
  auto all = versions::read_manifests(*schema::built_in(), text);
  if (!all)
    return located(all.error().message, lines);
  CHECK_RETURN(check_keys(text, lines));
  for (std::size_t i = 0; i < all->size(); ++i)
    CHECK_RETURN(add_objects(std::move((*all)[i].tree), lines[std::min(i, lines.size() - 1)], out));
  return out;
}

std::vector<object*> pending(files& in) {
  std::vector<object*> out;
  std::map<std::string, std::pair<const std::string*, std::size_t>> first;
  for (auto& [path, one] : in) {
    if (!one.content)
      continue;
    for (auto& o : *one.content) {
      const auto [where, is_first] = first.try_emplace(identity_of(o), &path, o.line);
      if (!is_first) {
        o.applied = false;
        o.refusal = std::string{twice} + *where->second.first + ", line "
                    + std::to_string(where->second.second);
      } else if (!o.applied) {
        out.push_back(&o);
      }
    }
  }
  std::ranges::stable_sort(out, {}, [](const object* o) { return rank_of(*o); });
  return out;
}

std::string refusal_of(const object& one, const failure& why) {
  constexpr auto more = " (`kubectl apply --server-side --dry-run=server` says why)";
  const std::string_view said = why.message;
  // Webhooks and policies may say anything, and of a Secret even a field may be a stray value.
  const bool by_webhook = said.find("admission webhook") != std::string_view::npos;
  if (why.reason == reason::not_found && !by_webhook)
    return why.message;
  if (one.kind != "Secret"
      && (said.starts_with("failed to create typed patch object")
          || (said.starts_with(one.kind)
              && said.find(" is invalid: ") != std::string_view::npos))) {
    const auto kept = without_values(said);
    return kept == said ? kept : kept + more;
  }
  return "refused as " + std::string{status_reason(why.reason)} + more;
}

checkup::findings findings_of(const files& all) {
  checkup::findings out;
  for (const auto& [path, one] : all) {
    if (!one.content) {
      out.push_back({checkup::severity::degraded, "ManifestUnreadable",
                     path + ": " + one.content.error().message,
                     "correct the file, or leave it out: touch " + path + ".skip"});
      continue;
    }
    for (const auto& o : *one.content)
      if (!o.refusal.empty())
        out.push_back({checkup::severity::degraded, "ManifestNotApplied",
                       path + ": line " + std::to_string(o.line) + ": " + o.kind + " " + o.name
                         + ": " + o.refusal,
                       o.refusal.starts_with(twice)
                         ? "remove one of the two"
                         : "correct the file, or create what it needs; it is tried again"});
  }
  return out;
}

} // namespace troupe::manifests
