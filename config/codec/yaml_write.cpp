// A tree as YAML, in the style of kubectl's output.
#include "config/codec/yaml.hpp"
#include "config/base/printable.hpp"
#include "config/codec/yaml_scalar.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::codec {

using json = nlohmann::json;

namespace {

constexpr std::size_t longest_key = 1000; // 1024 characters are an implicit key at the most

/// What YAML takes for something else outside of quotes (controls, other line ends, a byte order
/// mark), and what a terminal is shown escaped, which only double quotes allow.
bool has_control(std::string_view text) {
  return !is_printable(text) || text.find('\t') != std::string_view::npos
         || text.find("\ufeff") != std::string_view::npos;
}

/// Whether the plain text would be read as structure.
bool looks_like_syntax(std::string_view text) {
  constexpr std::string_view indicators = "-?:,[]{}#&*!|>'\"%@`";
  if (text.front() == ' ' || text.back() == ' ' || text.back() == ':')
    return true;
  bool alone = text.size() == 1 || text[1] == ' ';
  if (indicators.find(text.front()) != std::string_view::npos
      && (alone || (text.front() != '-' && text.front() != '?' && text.front() != ':')))
    return true;
  return text.starts_with("---") || text.starts_with("...") || text == "<<" || text == "="
         || text.find(": ") != std::string_view::npos || text.find(" #") != std::string_view::npos;
}

std::string double_quoted(const std::string& text) {
  // JSON's escapes are YAML's.
  return json(text).dump(-1, ' ', false, json::error_handler_t::replace);
}

std::string single_quoted(std::string_view text) {
  std::string out = "'";
  for (char c : text) {
    out += c;
    if (c == '\'')
      out += c;
  }
  return out + "'";
}

class writer {
public:
  std::string out;

  /// A value behind `key:` or `-`: on the same line when it is a scalar or empty.
  void value(const json& tree, std::size_t indent, bool in_list) {
    if (tree.is_object() && !tree.empty()) {
      if (!in_list)
        out += '\n';
      object(tree, indent, in_list);
    } else if (tree.is_array() && !tree.empty()) {
      if (!in_list)
        out += '\n';
      array(tree, indent, in_list);
    } else {
      if (!in_list)
        out += ' ';
      if (tree.is_string())
        text(tree.get_ref<const std::string&>(), indent);
      else
        out += tree.dump();
      out += '\n';
    }
  }

  /// `started`: the first line stands behind a dash already.
  void object(const json& tree, std::size_t indent, bool started) {
    for (const auto& [key, part] : tree.items()) {
      if (!started)
        pad(indent);
      started = false;
      auto from = out.size();
      text(key, indent, true);
      auto beside = part.is_array() ? indent : indent + 2;
      if (out.size() - from > longest_key) { // such a key has a line of its own (YAML 1.2, 8.2.2)
        out.insert(from, "? ").append("\n");
        pad(indent);
        beside = indent + 2;
      }
      out += ':';
      value(part, beside, false);
    }
  }

  void array(const json& tree, std::size_t indent, bool started) {
    for (const auto& part : tree) {
      if (!started)
        pad(indent);
      started = false;
      out += "- ";
      value(part, indent + 2, true);
    }
  }

  /// Deep nesting would multiply the text by 500. Once this holds, what is written is of no use.
  bool too_wide() const { return gave_up_; }

private:
  std::size_t padding_ = 0; // bytes of indentation
  bool gave_up_ = false;

  std::string& pad(std::size_t indent) {
    gave_up_ = gave_up_ || padding_ > 4 * (out.size() - padding_) + (8U << 20U);
    if (gave_up_)
      return out;
    padding_ += indent;
    return out.append(indent, ' ');
  }

  void text(const std::string& text, std::size_t indent, bool key = false) {
    if (!key && indent > 0 && text.find('\n') != std::string::npos && !has_control(text)
        && text.find_first_not_of('\n') != std::string::npos)
      block(text, indent);
    else if (text.empty() || has_control(text) || text.find('\n') != std::string::npos
             || is_not_finite(text) || !resolve_plain(text).is_string())
      out += double_quoted(text);
    else if (looks_like_syntax(text))
      out += single_quoted(text);
    else
      out += text;
  }

  /// A literal block. Its indentation is said when the text begins with a space.
  void block(const std::string& text, std::size_t indent) {
    out += '|';
    if (text.front() == ' ' || text.front() == '\n')
      out += '2';
    if (text.back() != '\n')
      out += '-';
    else if (text.ends_with("\n\n"))
      out += '+';
    std::size_t from = 0;
    while (from < text.size()) {
      auto to = std::min(text.find('\n', from), text.size());
      out += '\n';
      if (to > from)
        pad(indent).append(text, from, to - from);
      from = to + 1;
    }
  }
};

} // namespace

std::string write_yaml(const json& tree) {
  writer with;
  if (tree.is_structured() && !tree.empty())
    tree.is_object() ? with.object(tree, 0, false) : with.array(tree, 0, false);
  else
    with.value(tree, 0, true);
  if (with.too_wide()) // JSON is YAML too
    return tree.dump() + "\n";
  return std::move(with.out);
}

} // namespace troupe::codec
