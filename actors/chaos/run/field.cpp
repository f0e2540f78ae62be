#include "actors/chaos/run/field.hpp"

#include "actors/chaos/model/span.hpp"
#include "config/base/nearest.hpp"
#include "config/base/printable.hpp"
#include "config/base/shorten.hpp"

#include <algorithm>
#include <charconv>
#include <map>

namespace troupe::chaos {
namespace {

constexpr std::size_t longest_text = 1000; // bytes

int line_of(const YAML::Node& node) { return std::max(node.Mark().line, 0) + 1; }

std::string in_ticks(std::string_view word) { return "`" + shortened(word, 80) + "`"; }

std::string advice(std::string_view word, std::span<const std::string_view> known) {
  if (auto near = guess(word, known); !near.empty())
    return near;
  std::string all;
  for (auto one : known)
    all += (all.empty() ? "" : ", ") + std::string{one};
  return "choose one of " + all;
}

template <class Number> bool read_whole(std::string_view text, Number& into) {
  const auto read = std::from_chars(text.data(), text.data() + text.size(), into);
  return read.ec == std::errc{} && read.ptr == text.data() + text.size();
}

} // namespace

std::string guess(std::string_view word, std::span<const std::string_view> known) {
  const auto near = nearest(word, known);
  return near.empty() ? "" : "did you mean " + in_ticks(near) + "?";
}

void field::refuse(const std::string& why) const { throw mistake{line_, why}; }

void field::allow(std::initializer_list<std::string_view> keys) const {
  if (!is_map())
    refuse(key_ + " must be a map; write it with keys such as " + in_ticks(*keys.begin()));
  for (const auto& pair : node_)
    if (const auto& key = pair.first.Scalar(); std::ranges::find(keys, key) == keys.end())
      throw mistake{line_of(pair.first),
                    key_ + " has no key " + in_ticks(key) + "; " + advice(key, keys)};
}

void field::check_doubles() const {
  std::map<std::string, int> lines;
  for (const auto& part : node_) {
    if (is_map()) {
      const auto [first, is_new] = lines.emplace(part.first.Scalar(), line_of(part.first));
      if (!is_new)
        throw mistake{line_of(part.first), in_ticks(first->first) + " stands in line "
                                             + std::to_string(first->second)
                                             + " already; remove one of the two"};
    }
    field{{}, is_map() ? part.second : static_cast<const YAML::Node&>(part), line_}.check_doubles();
  }
}

std::optional<field> field::operator[](std::string_view key) const {
  for (const auto& pair : node_)
    if (is_map() && pair.first.Scalar() == key)
      return field{in_ticks(key), pair.second, line_of(pair.first)};
  return std::nullopt;
}

std::vector<field> field::items() const {
  if (!node_.IsSequence())
    return {*this};
  std::vector<field> out;
  for (const YAML::Node& item : node_)
    out.emplace_back("an entry of " + key_, item, item.IsNull() ? line_ : line_of(item));
  return out;
}

std::string field::scalar(const std::string& wanted) const {
  if (!node_.IsScalar() || node_.Scalar().empty())
    refuse(key_
           + (is_map()             ? " is a map"
              : node_.IsSequence() ? " is a list"
                                   : " is empty")
           + "; write " + wanted);
  return node_.Scalar();
}

std::string field::text() const {
  auto out = scalar("a text");
  if (out.ends_with('\n')) // of a block
    out.pop_back();
  if (out.empty() || out.size() > longest_text || printable_line(out) != out)
    refuse(key_ + " is no short line; write 1 to " + std::to_string(longest_text)
           + " bytes without control characters");
  return out;
}

std::size_t field::one_of(std::span<const std::string_view> words) const {
  const auto word = scalar("a word such as " + in_ticks(words.front()));
  const auto found = std::ranges::find(words, word);
  if (found == words.end())
    refuse(key_ + " cannot be " + in_ticks(word) + "; " + advice(word, words));
  return static_cast<std::size_t>(found - words.begin());
}

bool field::flag() const {
  static constexpr std::array<std::string_view, 2> words{"true", "false"};
  return one_of(words) == 0;
}

std::uint32_t field::number(std::uint32_t least, std::uint32_t most) const {
  const auto wanted =
    "a whole number from " + std::to_string(least) + " to " + std::to_string(most);
  const auto word = scalar(wanted);
  std::uint32_t out = 0;
  if (!read_whole(word, out) || out < least || out > most)
    refuse(key_ + " cannot be " + in_ticks(word) + "; write " + wanted);
  return out;
}

double field::share() const {
  const std::string wanted = "a share from 0% to 100%";
  const auto word = scalar(wanted);
  double out = -1;
  if (!word.ends_with('%') || !read_whole(std::string_view{word}.substr(0, word.size() - 1), out)
      || !(out >= 0 && out <= 100))
    refuse(key_ + " cannot be " + in_ticks(word) + "; write " + wanted);
  return out / 100;
}

duration field::span_in(std::string_view part, duration least, duration most) const {
  const auto read = read_span(part);
  if (!read || *read < least || *read > most || *read % 1ms != 0s)
    refuse(key_ + " cannot be " + in_ticks(part) + "; write a span from " + span_text(least)
           + " to " + span_text(most) + (read ? "" : " with its unit: ms, s, m, h or d")
           + (read && *read % 1ms != 0s ? " in whole milliseconds" : ""));
  return *read;
}

duration field::span(duration least, duration most) const {
  return span_in(scalar("a span of time such as 30s"), least, most);
}

span_range field::range(duration least, duration most) const {
  auto word = scalar("a span such as 3s, or a range such as 3s..8s");
  std::erase(word, ' ');
  const auto dots = word.find("..");
  const span_range out{
    span_in(word.substr(0, dots), least, most),
    span_in(dots == std::string::npos ? word : word.substr(dots + 2), least, most)};
  if (out.least > out.most)
    refuse(key_ + " goes backwards; write " + span_text(out.most) + ".." + span_text(out.least));
  return out;
}

} // namespace troupe::chaos
