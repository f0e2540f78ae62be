#include "config/api/json_text.hpp"

#include "config/api/tree.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace troupe::api {
namespace {

using json = nlohmann::json;

constexpr std::uint8_t needs_backslash = 1;
constexpr std::uint8_t needs_more = 2;
constexpr auto needs_of_bytes = [] {
  std::array<std::uint8_t, 256> out{};
  for (std::size_t c = 0; c < out.size(); ++c)
    out[c] = c < ' ' || c > '~' ? needs_more : c == '"' || c == '\\' ? needs_backslash : 0;
  return out;
}();

/// Gathers the many small pieces: each append to a string is a call.
class text_writer {
public:
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-member-init): read only as far as it was written
  explicit text_writer(std::string& out) : out_(out) {}

  void flush() {
    out_.append(held_.data(), used_);
    used_ = 0;
  }

  [[gnu::always_inline]] void put(char c) {
    if (used_ == held_.size())
      flush();
    held_[used_++] = c;
  }

  void put(std::string_view bytes) {
    if (bytes.size() > held_.size() - used_) {
      flush();
      out_.append(bytes);
      return;
    }
    std::copy(bytes.begin(), bytes.end(), held_.data() + used_);
    used_ += bytes.size();
  }

  void put_text(std::string_view text) {
    unsigned needs = 0;
    for (char c : text)
      needs |= needs_of_bytes[static_cast<unsigned char>(c)];
    if ((needs & needs_more) != 0)
      return put_dumped(json(text));
    put('"');
    if (needs == 0)
      put(text);
    else
      put_escaped(text);
    put('"');
  }

  void put_tree(const json& tree) {
    switch (tree.type()) {
    case json::value_t::object: put_members(members_of(tree)); break;
    case json::value_t::array: put_elements(elements_of(tree)); break;
    case json::value_t::string: put_text(*tree.get_ptr<const std::string*>()); break;
    case json::value_t::number_integer: put_integer(tree.get<std::int64_t>()); break;
    case json::value_t::number_unsigned: put_integer(tree.get<std::uint64_t>()); break;
    case json::value_t::boolean: put(tree.get<bool>() ? "true" : "false"); break;
    case json::value_t::null: put("null"); break;
    default: put_dumped(tree); break;
    }
  }

private:
  void put_escaped(std::string_view text) {
    for (char c : text) {
      if (c == '"' || c == '\\')
        put('\\');
      put(c);
    }
  }

  void put_members(const json::object_t& members) {
    put('{');
    auto first = true;
    for (const auto& [key, value] : members) {
      if (!first)
        put(',');
      first = false;
      put_text(key);
      put(':');
      put_tree(value);
    }
    put('}');
  }

  void put_elements(const json::array_t& parts) {
    put('[');
    for (const auto& part : parts) {
      if (&part != parts.data())
        put(',');
      put_tree(part);
    }
    put(']');
  }

  template <class Integer> void put_integer(Integer value) {
    std::array<char, 24> digits{};
    put({digits.data(), std::to_chars(digits.data(), digits.data() + digits.size(), value).ptr});
  }

  /// Whatever needs more than copying.
  void put_dumped(const json& value) {
    put(value.dump(-1, ' ', false, json::error_handler_t::replace));
  }

  std::string& out_;
  std::array<char, 1024> held_;
  std::size_t used_ = 0;
};

} // namespace

void append_text(std::string& out, std::string_view text) {
  text_writer to{out};
  to.put_text(text);
  to.flush();
}

void append_key(std::string& out, std::string_view key) {
  text_writer to{out};
  if (out.back() != '{')
    to.put(',');
  to.put_text(key);
  to.put(':');
  to.flush();
}

void append_tree(std::string& out, const json& tree) {
  text_writer to{out};
  to.put_tree(tree);
  to.flush();
}

} // namespace troupe::api
