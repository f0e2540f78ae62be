#include "actors/main/bundle/redactor.hpp"

#include "config/codec/base64.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <bit>
#include <cctype>
#include <list>
#include <re2/re2.h>

namespace troupe::bundle {
namespace {

using nlohmann::json;

constexpr std::size_t shortest_piece = 6;
constexpr std::size_t longest_piece = 64;
constexpr std::size_t shortest_word = 8;
constexpr std::size_t distinctive = 12; // a shorter value is not looked for inside other words
constexpr std::hash<std::string_view> hash_of;

bool is_among(std::string_view key, std::initializer_list<std::string_view> all) {
  return std::ranges::find(all, key) != all.end();
}

bool is_free_text(std::string_view key) {
  return is_among(key, {"message", "note", "found", "fix", "path", "agent", "why", "last_death",
                        "stopped", "repository"});
}

template <class Take> void split(std::string_view text, std::string_view at, Take take) {
  for (std::size_t from = 0; from < text.size();) {
    const auto end = std::min(text.find_first_of(at, from), text.size());
    take(text.substr(from, end - from));
    from = end + 1;
  }
}

bool is_plain_word(std::string_view word) {
  return std::ranges::none_of(
    word.substr(1), [](unsigned char c) { return std::isdigit(c) != 0 || std::isupper(c) != 0; });
}

/// In each, the first group stays and the rest goes.
const std::list<RE2>& shapes() {
  static const auto all = [] {
    std::list<RE2> out;
    for (const char* shape : {
           R"((?s)()-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]*-----|$))",
           R"(()(?:eyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]*|LS0tLS1CRUdJTi[\w+/=]*))", // a JWT, PEM in
                                                                              // base64
           R"(()\b[a-z0-9]{6}\.[a-z0-9]{16}\b)",                              // a join token
           R"((?i)(\b(?:bearer|basic) |--token[ =])[^\s"]+)",
           R"((?i)((?:authorization|password|secret|token)\\?"?(?:=|": ?|: ?\\?"))[^\n]+)",
           R"((://)[^\s/"]+@)",
           R"((/[^\s"?]*\?)[^\s"]+)", // a query
           R"((?i)(\b(?:command|cmd|args|env)[ :=]*\[)[^\n]*)",
           R"((exec: \\*"|executable file `|last read: ')[^\n]*)",
         })
      out.emplace_back(shape, RE2::Latin1);
    return out;
  }();
  return all;
}

} // namespace

void redactor::remember_piece(std::string_view piece) {
  const auto first = std::min(piece.find_first_not_of(" \t"), piece.size());
  piece = piece.substr(first, piece.find_last_not_of(" \t") + 1 - first);
  if (piece.size() < shortest_piece)
    return;
  const auto size = std::min(piece.size(), longest_piece);
  for (std::size_t at = 0; at < piece.size(); at += size) {
    const auto part = piece.substr(std::min(at, piece.size() - size), size);
    lengths_[hash_of(part.substr(0, shortest_piece))] |= std::uint64_t{1} << (size - 1);
    pieces_.insert(hash_of(part));
  }
}

void redactor::remember(std::string_view secret) {
  split(secret, "\r\n", [this](std::string_view line) { remember_piece(line); });
  split(secret, "\r\n \t\"'=,;:()[]{}<>", [this](std::string_view word) {
    if (word.size() >= shortest_word && !is_plain_word(word))
      remember_piece(word);
  });
  remember_piece(codec::to_base64(secret));
}

void redactor::remember_data(const json& object, bool is_secret) {
  for (const std::string key : {"data", "binaryData"})
    for (const auto& value : object.contains(key) ? object[key] : json::object()) {
      if (!value.is_string())
        continue;
      const auto& text = value.get_ref<const std::string&>();
      remember(is_secret || key != "data" ? codec::from_base64(text).value_or(text) : text);
    }
}

void redactor::hide(json& value) {
  if (value.is_structured()) {
    for (auto& one : value)
      hide(one);
    return;
  }
  if (value.is_string())
    remember(value.get_ref<const std::string&>());
  value = hidden;
}

void redactor::hide_below(json& tree, const std::string& key) {
  if (tree.is_string() && !is_free_text(key))
    shown_.insert(tree.get<std::string>());
  if (tree.is_array())
    for (auto& one : tree)
      hide_below(one, key);
  if (!tree.is_object())
    return;
  tree.erase("managedFields");
  const auto reason =
    tree.contains("reason") && tree["reason"].is_string() ? tree.value("reason", "") : "";
  const bool quotes_output = key == "terminated" || reason.find("Hook") != std::string::npos
                             || reason == "Unhealthy" || reason == "ProbeWarning";
  for (auto at = tree.begin(); at != tree.end(); ++at) {
    const auto& name = at.key();
    if (is_among(name, {"command", "args", "volumeAttributes", "options"})
        || (name == "value" && is_among(key, {"env", "httpHeaders"}))) {
      hide(*at);
    } else if (name == "annotations") {
      for (auto& one : *at)
        one = hidden;
    } else if (name == "message" && quotes_output && at->is_string()) {
      const auto text = at->get<std::string>();
      const auto colon = key == "items" ? text.find(": ") : std::string::npos; // of an Event
      *at = (colon == std::string::npos ? "" : text.substr(0, colon + 2)) + hidden;
    } else {
      hide_below(*at, name);
    }
  }
}

void redactor::hide_fields(json& tree) { hide_below(tree, ""); }

/// The length of the longest remembered piece that begins there; 0: none.
std::size_t redactor::match_at(std::string_view text, std::size_t at) const {
  const auto found = lengths_.find(hash_of(text.substr(at, shortest_piece)));
  auto in_word = [&](std::size_t i) {
    return i < text.size() && std::isalnum(static_cast<unsigned char>(text[i])) != 0;
  };
  for (auto left = found == lengths_.end() ? 0 : found->second; left != 0;
       left ^= std::bit_floor(left)) {
    const auto piece = text.substr(at, static_cast<std::size_t>(std::bit_width(left)));
    if (pieces_.contains(hash_of(piece)) && !shown_.contains(std::string{piece})
        && (piece.size() >= distinctive || !(in_word(at - 1) || in_word(at + piece.size()))))
      return piece.size();
  }
  return 0;
}

std::string redactor::clean(std::string_view text) const {
  std::string shaped{text};
  for (const auto& shape : shapes())
    RE2::GlobalReplace(&shaped, shape, std::string{"\\1"} + hidden);
  std::string out;
  std::size_t hidden_until = 0;
  for (std::size_t at = 0; at < shaped.size(); ++at) {
    if (const auto size = match_at(shaped, at); size > 0) {
      if (at == 0 || at > hidden_until)
        out += hidden;
      hidden_until = std::max(hidden_until, at + size);
    }
    if (at >= hidden_until)
      out += shaped[at];
  }
  return out;
}

void redactor::clean_messages(json& tree) const {
  if (!tree.is_structured())
    return;
  for (auto at = tree.begin(); at != tree.end(); ++at)
    if (tree.is_object() && at->is_string() && is_free_text(at.key()))
      *at = clean(at->get_ref<const std::string&>());
    else
      clean_messages(*at);
}

} // namespace troupe::bundle
