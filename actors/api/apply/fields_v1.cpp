#include "actors/api/apply/fields_v1.hpp"

#include "actors/api/apply/union_of.hpp"
#include "config/api/json_text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <optional>
#include <vector>

namespace troupe::apply {
namespace {

using json = nlohmann::json;

constexpr std::string_view letters = "fikv"; // of step::kind
constexpr int most_levels = 512;

failure malformed(std::string_view what) {
  return {.reason = reason::bad_request, .message = "reading fieldsV1: " + std::string{what}};
}

bool is_plain(char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; }

/// The length of the string or number at the start of `text` if it has one spelling only; else 0.
std::size_t plain_scalar(std::string_view text) {
  constexpr std::size_t most_digits = 18;
  std::size_t end = 0;
  if (text.starts_with('"')) {
    for (end = 1; end < text.size() && is_plain(text[end]);)
      ++end;
    return end < text.size() && text[end] == '"' ? end + 1 : 0;
  }
  while (end < text.size() && text[end] >= '0' && text[end] <= '9')
    ++end;
  return end > most_digits || (end > 1 && text.front() == '0') ? 0 : end;
}

/// True: canonical() would give `text` itself. It is so for nearly all that is stored.
bool is_surely_canonical(std::string_view text, bool keys) {
  if (!keys)
    return !text.empty() && plain_scalar(text) == text.size();
  std::string_view last;
  for (auto before = '{'; text.starts_with(before); before = ',') {
    text.remove_prefix(1);
    auto size = text.starts_with('"') ? plain_scalar(text) : 0;
    if (size == 0 || text.substr(1, size - 2) <= last || !text.substr(size).starts_with(':'))
      return false;
    last = text.substr(1, size - 2);
    text.remove_prefix(size + 1);
    if (size = plain_scalar(text); size == 0)
      return false;
    text.remove_prefix(size);
  }
  return !last.empty() && text == "}";
}

/// Keys and values in one form, whoever wrote them.
std::optional<std::string> canonical(std::string_view text, bool keys) {
  auto value = json::parse(text, nullptr, false);
  if (value.is_discarded() || value.is_object() != keys || value.is_array())
    return std::nullopt;
  return value.dump(-1, ' ', false, json::error_handler_t::replace);
}

result<step> step_of(std::string_view text) {
  auto letter = text.size() < 2 || text[1] != ':' ? letters.npos : letters.find(text[0]);
  if (letter == letters.npos)
    return malformed("\"" + std::string{text} + "\" is no step of a path");
  step out{static_cast<step::kind>(letter), std::string{text.substr(2)}};
  if (out.what == step::kind::field || is_surely_canonical(out.text, out.what == step::kind::key))
    return out;
  auto same = canonical(out.text, out.what == step::kind::key);
  if (!same)
    return malformed("\"" + std::string{text} + "\" holds no JSON");
  out.text = std::move(*same);
  return out;
}

/// Reads the compact form front to back.
class reader {
public:
  explicit reader(std::string_view text) : rest_(text) {}

  result<path_set> whole() {
    OR_RETURN(auto out, object(nullptr, 0));
    if (!rest_.empty())
      return malformed("something follows its end");
    return out;
  }

private:
  bool take(char c) {
    if (rest_.empty() || rest_.front() != c)
      return false;
    rest_.remove_prefix(1);
    return true;
  }

  /// The string that stands here, until the next is read; nothing when it is none.
  std::optional<std::string_view> string() {
    if (!rest_.starts_with('"'))
      return std::nullopt;
    auto escaped = false;
    auto simple = true; // ASCII, and no escapes but of quotes
    std::size_t end = 1;
    for (; end < rest_.size() && rest_[end] != '"'; ++end) {
      if (is_plain(rest_[end]))
        continue;
      simple = simple && rest_.substr(end).starts_with("\\\"");
      if (rest_[end] == '\\') {
        escaped = true;
        ++end;
      }
    }
    if (end >= rest_.size())
      return std::nullopt;
    auto raw = rest_.substr(0, end + 1);
    rest_.remove_prefix(end + 1);
    if (!escaped)
      return raw.substr(1, end - 1);
    if (simple) {
      unescaped_ = raw.substr(1, end - 1);
      std::erase(unescaped_, '\\');
    } else if (auto value = json::parse(raw, nullptr, false); value.is_string()) {
      unescaped_ = value.get<std::string>();
    } else {
      return std::nullopt;
    }
    return unescaped_;
  }

  /// `member`: set when the object says "." of itself.
  result<path_set> object(bool* member, int depth) {
    path_set out;
    if (depth > most_levels || !take('{'))
      return malformed("an object is expected");
    if (take('}'))
      return out;
    std::vector<path_set::node> out_of_order;
    do {
      auto key = string();
      if (!key || !take(':'))
        return malformed("a member is expected");
      if (*key == ".") {
        if (!member || !take('{') || !take('}'))
          return malformed("\".\" is out of place");
        *member = true;
        continue;
      }
      OR_RETURN(auto at, step_of(*key));
      auto leaf = rest_.starts_with("{}");
      bool self = false;
      OR_RETURN(auto below, object(&self, depth + 1));
      if (out.empty() || out.nodes().back().at < at)
        out.add(std::move(at), self || leaf, std::move(below));
      else
        out_of_order.push_back({std::move(at), self || leaf, std::move(below)});
    } while (take(','));
    if (!take('}'))
      return malformed("an object does not end");
    if (!out_of_order.empty())
      out.unite(set_of(std::move(out_of_order)));
    return out;
  }

  static path_set set_of(std::vector<path_set::node> read) {
    path_set out;
    auto before = [](const auto& a, const auto& b) { return a.at < b.at; };
    std::sort(read.begin(), read.end(), before);
    for (auto from = read.begin(); from != read.end();) {
      auto to = std::upper_bound(from, read.end(), *from, before); // one step, in other spellings
      auto self = std::any_of(from, to, [](const auto& n) { return n.member; });
      std::vector<path_set> below;
      for (auto at = from; at != to; ++at)
        below.push_back(std::move(at->below));
      out.add(std::move(from->at), self, union_of(std::move(below)));
      from = to;
    }
    return out;
  }

  std::string_view rest_;
  std::string unescaped_;
};

/// `self`: the set's own owner is a member, too. `key` is scratch space.
void append(std::string& out, const path_set& set, bool self, std::string& key) {
  if (set.empty()) {
    out.append("{}");
    return;
  }
  out.append(self ? "{\".\":{}" : "{");
  for (const auto& n : set.nodes()) {
    key.resize(2);
    key[0] = letters[static_cast<std::size_t>(n.at.what)];
    api::append_key(out, key.append(n.at.text));
    append(out, n.below, n.member, key);
  }
  out += '}';
}

} // namespace

void append_fields_v1(std::string& out, const path_set& set) {
  std::string key = "f:";
  append(out, set, false, key);
}

std::string to_fields_v1(const path_set& set) {
  std::string out;
  append_fields_v1(out, set);
  return out;
}

result<path_set> read_fields_v1(std::string_view text) { return reader{text}.whole(); }

} // namespace troupe::apply
