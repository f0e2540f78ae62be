#include "config/settings/settings.hpp"

#include "config/api/quantity.hpp"
#include "config/base/encoding.hpp"
#include "config/base/nearest.hpp"
#include "config/codec/strict.hpp"
#include "config/settings/addresses.hpp"
#include "config/settings/table.hpp"
#include "config/settings/values.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <fstream>
#include <sstream>
#include <system_error>
#include <yaml-cpp/yaml.h>

extern "C" char** environ; // NOLINT: POSIX names it so

namespace troupe::settings {
namespace {

/// A key's name in the environment: nodeMonitorPeriod is TROUPE_NODE_MONITOR_PERIOD.
std::string environment_name(std::string_view key) {
  std::string out = "TROUPE_";
  auto upper = [&](std::size_t i) { return i < key.size() && std::isupper(key[i]) != 0; };
  auto lower = [&](std::size_t i) { return i < key.size() && std::islower(key[i]) != 0; };
  for (std::size_t i = 0; i < key.size(); ++i) {
    auto plural = i + 2 == key.size() && key[i + 1] == 's'; // CIDRs is one word
    if (i > 0 && upper(i) && (lower(i - 1) || (upper(i - 1) && lower(i + 1) && !plural)))
      out += '_';
    out += static_cast<char>(std::toupper(key[i]));
  }
  return out;
}

/// Without "master." or "node.".
std::string_view plain(std::string_view key) { return key.substr(key.find('.') + 1); }

template <class T> failure unknown_key(std::string_view key) {
  std::vector<std::string_view> known;
  for (const auto& r : rows<T>())
    known.insert(known.end(), {r.key, plain(r.key)});
  auto text = "unknown key \"" + std::string{key} + "\"";
  if (auto near = nearest(key, known); !near.empty())
    text += ", did you mean \"" + std::string{near} + "\"?";
  return {.reason = reason::invalid,
          .message = text,
          .causes = {{std::string{key}, "FieldValueNotSupported", text}}};
}

/// auditLogMaxSize counts megabytes, so a quantity there is not a count.
written in_unit_of(std::string_view key, written value) {
  if (plain(key) != "auditLogMaxSize" || value.items.size() != 1)
    return value;
  auto& text = value.items.front();
  if (auto bytes = api::quantity::parse(text);
      bytes && std::isalpha(static_cast<unsigned char>(text.back())) != 0 && bytes->units() > 0)
    text = std::to_string(((bytes->units() - 1) >> 20) + 1);
  return value;
}

/// Sets the field that `key` names; in `up`, a key without prefix goes to `up` itself or to every
/// template that knows it.
template <class T> result<void> assign(T& what, std::string_view key, const written& value) {
  const auto& all = rows<T>();
  bool exact = std::any_of(all.begin(), all.end(), [&](const auto& r) { return r.key == key; });
  bool found = false;
  result<void> outcome;
  for (const auto& r : all) {
    if (r.key != key && (exact || plain(r.key) != key))
      continue;
    found = true;
    if (auto read_it = read(r.in(what), in_unit_of(r.key, value)); !read_it)
      outcome = std::move(read_it);
  }
  if (!found)
    return unknown_key<T>(key);
  if (!outcome) {
    auto text = std::string{key} + ": " + outcome.error().message;
    return failure{.reason = reason::invalid,
                   .message = text,
                   .causes = {{std::string{key}, "FieldValueInvalid", outcome.error().message}}};
  }
  return outcome;
}

/// Failures of several keys as one.
class collector {
public:
  void add(result<void> outcome) {
    if (outcome)
      return;
    auto why = std::move(outcome).error();
    all_.message += (all_.message.empty() ? "" : "; ") + why.message;
    all_.causes.insert(all_.causes.end(), why.causes.begin(), why.causes.end());
  }
  result<void> outcome(std::string_view where) && {
    if (all_.message.empty())
      return {};
    all_.reason = reason::invalid;
    all_.message = std::string{where} + ": " + all_.message;
    return std::move(all_);
  }

private:
  failure all_;
};

written from_yaml(const YAML::Node& node) {
  written out{.items = {}, .is_list = !node.IsScalar() && !node.IsNull()};
  if (node.IsScalar())
    out.items = {node.Scalar()};
  else if (node.IsSequence())
    for (const auto& item : node)
      out.items.push_back(item.IsScalar() ? item.Scalar() : std::string{});
  else if (node.IsMap())
    for (const auto& item : node)
      out.items.push_back(item.first.Scalar() + "="
                          + (item.second.IsScalar() ? item.second.Scalar() : std::string{}));
  return out;
}

/// No setting has lists or mappings within its list or mapping.
bool is_nested(const YAML::Node& node) {
  return std::any_of(node.begin(), node.end(), [&](const auto& item) {
    const YAML::Node inner = node.IsMap() ? item.second : YAML::Node{item};
    return inner.IsMap() || inner.IsSequence();
  });
}

template <class T>
void assign_map(T& what, const YAML::Node& from, const std::string& prefix, collector& into) {
  for (const auto& entry : from) {
    auto key = prefix + entry.first.Scalar();
    if (std::is_same_v<T, up> && prefix.empty() && (key == "master" || key == "node")
        && entry.second.IsMap())
      assign_map(what, entry.second, key + ".", into);
    else if (is_nested(entry.second))
      into.add(failure{.reason = reason::invalid,
                       .message = key + ": its entries must be plain values; put them in quotes"});
    else
      into.add(assign(what, key, from_yaml(entry.second)));
  }
}

/// Whether a well-formed UTF-8 sequence begins there; moves on behind it.
bool take_character(std::string_view& text) {
  auto first = static_cast<unsigned char>(text.front());
  std::size_t size = first < 0x80 ? 1 : first < 0xc2 ? 0 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
  if (size == 0 || first > 0xf4 || size > text.size())
    return false;
  for (std::size_t i = 1; i < size; ++i)
    if ((static_cast<unsigned char>(text[i]) & 0xc0U) != 0x80U)
      return false;
  text.remove_prefix(size);
  return true;
}

result<void> expect_utf8(std::string_view text, const std::string& where) {
  if (text.starts_with("\xff\xfe") || text.starts_with("\xfe\xff"))
    return {}; // UTF-16, which YAML may be
  int line = 1;
  while (!text.empty()) {
    line += text.front() == '\n' ? 1 : 0;
    if (!take_character(text))
      return failure{.reason = reason::invalid,
                     .message = where + ": line " + std::to_string(line) + " is not UTF-8"};
  }
  return {};
}

template <class T>
result<void> merge_yaml(T& what, const std::string& text, const std::string& where) {
  CHECK_RETURN(expect_utf8(text, where));
  if (auto whole = codec::read_strictly(text, "any"); !whole)
    return failure{.reason = reason::invalid, .message = where + ": " + whole.error().message};
  try {
    collector all;
    // Read again for the values as they are written: 1.10 and 0644 are no numbers here.
    for (const auto& root : YAML::LoadAll(text)) {
      if (!root.IsNull() && !root.IsMap())
        return failure{.reason = reason::invalid, .message = where + ": expected KEY: VALUE lines"};
      assign_map(what, root, "", all);
    }
    return std::move(all).outcome(where);
  } catch (const YAML::Exception& why) {
    return failure{.reason = reason::invalid, .message = where + ": " + why.what()};
  }
}

template <class T>
result<void> merge_environment(T& what, const std::map<std::string, std::string>& from) {
  collector all;
  std::map<std::string_view, std::string_view> named;
  for (const auto& r : rows<T>())
    if (auto found = from.find(environment_name(plain(r.key))); found != from.end())
      named.emplace(plain(r.key), found->second);
  for (const auto& [key, text] : named)
    all.add(assign(what, key, written_text(text)));
  return std::move(all).outcome("the environment");
}

result<std::string> read_all(const std::string& file) {
  std::ifstream in{file};
  std::ostringstream out;
  if (in.peek() != std::ifstream::traits_type::eof())
    out << in.rdbuf();
  if (in.fail())
    return failure{.reason = reason::not_found,
                   .message = "reading the settings file " + file
                              + " failed: " + std::generic_category().message(errno)};
  return out.str();
}

} // namespace

std::map<std::string, std::string> environment() {
  std::map<std::string, std::string> out;
  for (auto** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
    std::string_view text{*entry};
    auto at = text.find('=');
    if (text.starts_with("TROUPE_") && at != std::string_view::npos)
      out.emplace(text.substr(0, at), text.substr(at + 1));
  }
  return out;
}

template <class T> result<void> set(T& what, std::string_view key, std::string_view value) {
  return assign(what, key, written_text(value));
}

template <class T> result<T> load(const sources& from) {
  T out;
  leave_open(out);
  if (!from.given.empty())
    CHECK_RETURN(merge_yaml(out, from.given, "the given settings"));
  if (!from.file.empty()) {
    OR_RETURN(auto bytes, read_all(from.file));
    auto text = to_utf8(bytes);
    if (!text)
      return failure{.reason = reason::invalid, .message = from.file + ": " + text.error().message};
    CHECK_RETURN(merge_yaml(out, *text, from.file));
  }
  CHECK_RETURN(merge_environment(out, from.environment));
  collector sets;
  for (const auto& one : from.sets) {
    auto at = one.find('=');
    if (at == std::string::npos || at == 0)
      sets.add(failure{.reason = reason::invalid, .message = "\"" + one + "\" is not KEY=VALUE"});
    else
      sets.add(set(out, one.substr(0, at), one.substr(at + 1)));
  }
  CHECK_RETURN(std::move(sets).outcome("--set"));
  CHECK_RETURN(complete(out));
  CHECK_RETURN(check(out));
  return out;
}

template <class T> result<T> parse(const std::string& yaml) {
  T out;
  leave_open(out);
  CHECK_RETURN(merge_yaml(out, yaml, "the settings"));
  CHECK_RETURN(complete(out));
  CHECK_RETURN(check(out));
  return out;
}

template result<void> set(master&, std::string_view, std::string_view);
template result<void> set(node&, std::string_view, std::string_view);
template result<void> set(up&, std::string_view, std::string_view);
template result<master> load(const sources&);
template result<node> load(const sources&);
template result<up> load(const sources&);
template result<master> parse(const std::string&);
template result<node> parse(const std::string&);
template result<up> parse(const std::string&);

} // namespace troupe::settings
