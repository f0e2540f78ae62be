// The walker and what is built on it.
#include "config/schema/walk.hpp"

#include "config/api/object.hpp"
#include "config/api/quantity.hpp"
#include "config/api/tree.hpp"
#include "config/schema/bounds.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <limits>

namespace troupe::schema {

using json = nlohmann::json;

namespace {

bool plain_name(std::string_view key) {
  return !key.empty() && std::ranges::all_of(key, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '$';
  });
}

void append_key(std::string& path, std::string_view key) {
  if (!plain_name(key)) {
    path.append("[").append(key).append("]");
    return;
  }
  if (!path.empty())
    path += '.';
  path.append(key);
}

/// Where a walk stands. Its path is written only for what is reported.
struct walk_place {
  const walk_place* above = nullptr; // null: the root
  const std::string* key = nullptr;  // null: an element; of the root, what stands before all paths
  std::size_t index = 0;

  std::string path() const {
    if (above == nullptr)
      return key != nullptr ? *key : std::string{};
    auto out = above->path();
    if (key != nullptr)
      append_key(out, *key);
    else
      out.append("[").append(std::to_string(index)).append("]");
    return out;
  }
  bool is_root() const { return above == nullptr; }
  bool is_status() const {
    return !is_root() && above->is_root() && key != nullptr && *key == "status";
  }
};

/// Null when the value is of another type. As constant as the value is.
template <class Part, class Json> auto* part_of(Json& value) {
  return value.template get_ptr<std::conditional_t<std::is_const_v<Json>, const Part, Part>*>();
}

template <class Json, class Visitor>
void descend(const type& of, Json& value, Visitor& with, const walk_place& here);

template <class Json, class Visitor>
void descend_object(const type& of, Json& value, Visitor& with, const walk_place& here) {
  auto& members = *part_of<json::object_t>(value);
  for (auto at = members.begin(); at != members.end();) {
    const auto member = at++;
    if constexpr (requires { Visitor::skips_scalars; })
      if (!member->second.is_structured())
        continue;
    const walk_place below{&here, &member->first};
    if (const auto* known = of.find(member->first)) {
      descend(*known->of, member->second, with, below);
    } else if (!of.preserve_unknown && with.unknown(below, value)) {
      if constexpr (!std::is_const_v<Json>)
        members.erase(member);
    }
  }
}

template <class Json, class Visitor>
void descend(const type& of, Json& value, Visitor& with, const walk_place& here) {
  if (!with.enter(here, of, value))
    return;
  if (of.what == shape::object && value.is_object()) {
    descend_object(of, value, with, here);
  } else if (of.what == shape::map && value.is_object()) {
    for (auto& [key, part] : *part_of<json::object_t>(value))
      descend(*of.element, part, with, {&here, &key});
  } else if (of.what == shape::array && value.is_array()) {
    std::size_t number = 0;
    for (auto& part : *part_of<json::array_t>(value))
      descend(*of.element, part, with, {&here, nullptr, number++});
  }
}

/// A visitor from outside is told every path.
struct telling_paths {
  visitor& to;
  bool enter(const walk_place& here, const type& of, json& value) const {
    return to.enter(here.path(), of, value);
  }
  bool unknown(const walk_place& here, const json& object) const {
    return to.unknown(here.path(), object);
  }
};

/// Collects what a walk finds, up to a limit.
template <class T> struct collector {
  std::vector<T> found;
  std::size_t limit;
  bool full() const { return found.size() >= limit; }
};

struct unknown_collector : collector<std::string> {
  bool enter(const walk_place&, const type&, const json&) const { return !full(); }
  bool unknown(const walk_place& here, const json&) {
    if (!full())
      found.push_back(here.path());
    return false;
  }
};

struct pruner {
  static bool enter(const walk_place&, const type&, const json&) { return true; }
  static bool unknown(const walk_place&, const json&) { return true; }
};

bool is_base64(std::string_view text) {
  auto body = text.substr(0, text.find_last_not_of('=') + 1);
  return text.size() % 4 == 0 && text.size() - body.size() <= 2
         && std::ranges::all_of(
           body, [](unsigned char c) { return std::isalnum(c) != 0 || c == '+' || c == '/'; });
}

std::string_view json_type_name(const json& value) {
  if (value.is_number_integer())
    return "integer";
  return value.type_name(); // object, array, string, boolean, number, null
}

std::string_view wanted_type_name(shape what) {
  switch (what) {
  case shape::object:
  case shape::map: return "object";
  case shape::array: return "array";
  case shape::integer: return "integer";
  case shape::number: return "number";
  case shape::boolean: return "boolean";
  case shape::quantity:
  case shape::int_or_string: return "integer or string";
  default: return "string";
  }
}

bool has_type(shape what, const json& value) {
  switch (what) {
  case shape::any: return true;
  case shape::object:
  case shape::map: return value.is_object();
  case shape::array: return value.is_array();
  case shape::integer: return value.is_number_integer();
  case shape::number: return value.is_number();
  case shape::boolean: return value.is_boolean();
  case shape::quantity: return value.is_string() || value.is_number();
  case shape::int_or_string: return value.is_string() || value.is_number_integer();
  default: return value.is_string();
  }
}

/// What is wrong with a value that has the right JSON type; empty: nothing.
std::string_view wrong_format(const type& of, const json& value) {
  switch (of.what) {
  case shape::integer:
    if (value.is_number_unsigned()
        && value.get<std::uint64_t>() > std::uint64_t{std::numeric_limits<std::int64_t>::max()})
      return "does not fit into 64 bits";
    if (of.format == "int32"
        && (value.get<std::int64_t>() > std::numeric_limits<std::int32_t>::max()
            || value.get<std::int64_t>() < std::numeric_limits<std::int32_t>::min()))
      return "does not fit into 32 bits";
    return {};
  case shape::time:
  case shape::micro_time:
    return api::parse_time(value.get_ref<const std::string&>()) ? "" : "must be an RFC 3339 time";
  case shape::quantity:
    if (value.is_string() && !api::quantity::parse(value.get_ref<const std::string&>()))
      return "quantities must match the regular expression "
             "'^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";
    return {};
  case shape::bytes: return is_base64(value.get_ref<const std::string&>()) ? "" : "must be base64";
  default: return {};
  }
}

struct type_checker : collector<cause> {
  bool enter(const walk_place& here, const type& of, const json& value) {
    if (full() || value.is_null())
      return false;
    if (of.literal) // its own types are a matter of check_values
      return true;
    if (!has_type(of.what, value)) {
      auto given = std::string(json_type_name(value));
      auto path = here.path();
      found.push_back({path, "FieldValueTypeInvalid",
                       "Invalid value: \"" + given + "\": " + path + " in body must be of type "
                         + std::string(wanted_type_name(of.what)) + ": \"" + given + "\""});
      return false;
    }
    if (auto wrong = wrong_format(of, value); !wrong.empty())
      found.push_back({here.path(), "FieldValueInvalid",
                       "Invalid value: " + value.dump() + ": " + std::string(wrong)});
    return true;
  }
  static bool unknown(const walk_place&, const json&) { return false; }
};

struct value_checker : collector<cause> {
  bool enter(const walk_place& here, const type& of, const json& value) {
    // What a client may not leave out is its wish; the status is written by our own side.
    if (full() || here.is_status())
      return false;
    if (of.what == shape::object && value.is_object())
      check_required(here, of, value);
    else if (of.what == shape::string && !of.values.empty() && value.is_string())
      check_listed(here, of, value.get_ref<const std::string&>());
    return true;
  }
  static bool unknown(const walk_place&, const json&) { return false; }

  void check_required(const walk_place& here, const type& of, const json& value) {
    for (const auto& field : of.fields) {
      if (!field.required)
        continue;
      if (const auto* given = api::member_at(value, field.name); given && !given->is_null())
        continue;
      if (!full() && !(here.is_root() && field.name == "status"))
        found.push_back(
          {join_path(here.path(), field.name), "FieldValueRequired", "Required value"});
    }
  }

  void check_listed(const walk_place& here, const type& of, const std::string& given) {
    if (given.empty() || std::ranges::find(of.values, given) != of.values.end())
      return;
    std::string message = "Unsupported value: " + json(given).dump() + ": supported values: ";
    for (const auto& value : of.values) {
      if (value.data() != of.values.front().data())
        message += ", ";
      message.append("\"").append(value).append("\"");
    }
    found.push_back({here.path(), "FieldValueNotSupported", std::move(message)});
  }
};

struct normalizer {
  static bool enter(const walk_place&, const type& of, json& value) {
    if (of.literal)
      drop_forbidden_nulls(of, value);
    else if (of.what == shape::object && value.is_object())
      drop_absent(of, value);
    else if ((of.what == shape::array || of.what == shape::map) && value.is_structured())
      fill_nulls(of, value);
    else if (of.what == shape::quantity && value.is_number())
      value = value.dump();
    else if ((of.what == shape::time || of.what == shape::micro_time) && value.is_string())
      canonical_time(of.what, value);
    return of.what != shape::any;
  }
  static bool unknown(const walk_place&, const json&) { return false; }

  /// Of a custom kind: a member that is null where none may be counts as not given (programs write
  /// what they did not set as null); the default takes its place, if there is one.
  static void drop_forbidden_nulls(const type& of, json& value) {
    if (!value.is_object() || (of.what != shape::object && of.what != shape::map))
      return;
    for (auto at = value.begin(); at != value.end();) {
      const auto* named = of.what == shape::object ? of.find(at.key()) : nullptr;
      const auto* member = named ? named->of : of.element;
      auto any = !named && member && member->what == shape::any && !member->preserve_unknown;
      auto goes = at->is_null() && member && !member->nullable && !any;
      at = goes ? value.erase(at) : std::next(at);
    }
  }

  /// In UTC, to the second or the millionth of one: as it is shown, and compared.
  static void canonical_time(shape what, json& value) {
    constexpr std::size_t seconds = 20; // 2006-01-02T15:04:05Z
    constexpr std::size_t millionths = 27;
    const auto& text = value.get_ref<const std::string&>();
    if (text.size() == (what == shape::time ? seconds : millionths) && text.ends_with('Z'))
      return;
    if (auto t = api::parse_time(text))
      value = what == shape::time ? api::format_time(*t) : api::format_micro_time(*t);
  }

  /// A null element is the zero value of its type.
  static void fill_nulls(const type& of, json& value) {
    if (of.element->what == shape::any)
      return;
    auto fill = [&](json& part) {
      if (part.is_null())
        part = zero_of(of.element->what);
    };
    if (auto* elements = part_of<json::array_t>(value))
      std::ranges::for_each(*elements, fill);
    else
      for (auto& [key, part] : *part_of<json::object_t>(value))
        fill(part);
  }

  /// Kubernetes writes no null, and no list or map without entries that may be left out.
  static bool says_nothing(const field& f, const json& value) {
    auto always = f.required || f.zero_is_set;
    switch (f.of->what) {
    case shape::array: return !always;
    case shape::map: return !always || value.is_null();
    case shape::any: return false;
    default: return value.is_null();
    }
  }

  static json zero_of(shape what) {
    switch (what) {
    case shape::object:
    case shape::map: return json::object();
    case shape::array: return json::array();
    case shape::boolean: return false;
    case shape::integer:
    case shape::number:
    case shape::int_or_string: return 0;
    case shape::quantity: return "0";
    default: return "";
    }
  }

  static void drop_absent(const type& of, json& value) {
    auto& members = *part_of<json::object_t>(value);
    for (auto at = members.begin(); at != members.end();) {
      const auto member = at++;
      auto& part = member->second;
      if (!part.empty()) // null is empty, too
        continue;
      const auto* known = of.find(member->first);
      if (known ? says_nothing(*known, part) : part.is_null() && !of.preserve_unknown)
        members.erase(member);
      else if (known && part.is_null() && known->of->what == shape::array)
        part = json::array();
    }
  }
};

/// `0`, `false`, `""`: what an absent scalar is in Kubernetes' structures.
bool is_zero(const json& value) {
  switch (value.type()) {
  case json::value_t::string: return value.get_ref<const std::string&>().empty();
  case json::value_t::boolean: return !value.get<bool>();
  case json::value_t::number_integer:
  case json::value_t::number_unsigned: return value.get<std::int64_t>() == 0;
  default: return false;
  }
}

/// Most are words or counts: the parser costs more than they do.
json default_of(const field& f) {
  auto text = f.default_json;
  if (text.front() == '"' && text.find('\\') == text.npos)
    return text.substr(1, text.size() - 2);
  if (text == "{}")
    return json::object();
  if (text == "true" || text == "false")
    return text == "true";
  std::uint64_t count = 0;
  auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
  if (error == std::errc{} && end == text.data() + text.size())
    return count;
  return json::parse(text);
}

struct defaulter {
  static constexpr bool skips_scalars = true;

  static bool enter(const walk_place&, const type& of, json& value) {
    if (of.what != shape::object || !value.is_object())
      return of.what != shape::any;
    for (const auto& field : of.fields) {
      if (field.default_json.empty())
        continue;
      auto* given = api::member_at(value, field.name);
      if (given == nullptr)
        part_of<json::object_t>(value)->emplace(field.name, default_of(field));
      else if ((given->is_null() && !of.literal) || (!field.zero_is_set && is_zero(*given)))
        *given = default_of(field);
    }
    return true;
  }
  static bool unknown(const walk_place&, const json&) { return false; }
};

template <class Visitor, class Json> Visitor run(const type& of, Json& tree, Visitor with) {
  descend(of, tree, with, walk_place{});
  return with;
}

} // namespace

void walk(const type& of, json& tree, visitor& with, std::string path) {
  telling_paths told{with};
  descend(of, tree, told, walk_place{nullptr, &path});
}

std::string join_path(std::string_view base, std::string_view key) {
  std::string out(base);
  append_key(out, key);
  return out;
}

std::vector<std::string> unknown_fields(const type& of, const json& tree, std::size_t limit) {
  return run(of, tree, unknown_collector{{{}, limit}}).found;
}

void prune(const type& of, json& tree) { run(of, tree, pruner{}); }

std::vector<cause> check_types(const type& of, const json& tree, std::size_t limit) {
  return run(of, tree, type_checker{{{}, limit}}).found;
}

std::vector<cause> check_values(const type& of, const json& tree, std::size_t limit,
                                const json* old) {
  if (of.literal)
    return check_literal(of, tree, old, limit);
  return run(of, tree, value_checker{{{}, limit}}).found;
}

void normalize(const type& of, json& tree) { run(of, tree, normalizer{}); }

void apply_defaults(const type& of, json& tree) { run(of, tree, defaulter{}); }

} // namespace troupe::schema
