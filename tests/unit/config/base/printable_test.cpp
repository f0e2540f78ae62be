#include "config/base/printable.hpp"

#include <doctest/doctest.h>

#include <random>
#include <utility>
#include <vector>

namespace troupe {

TEST_CASE("printable: what could steer a terminal is spelled out, and other text stays") {
  const std::vector<std::pair<std::string, std::string>> rows{
    {"plain \\ text\n\tcaf\xc3\xa9 \xe2\x82\xac \xf0\x9f\x8e\xad",
     "plain \\ text\n\tcaf\xc3\xa9 \xe2\x82\xac \xf0\x9f\x8e\xad"},
    {"\x1b]0;x\a\r\b", R"(\u001b]0;x\u0007\u000d\u0008)"},
    {std::string{"a\0b", 3}, R"(a\u0000b)"},
    {"\x7f\xc2\x80\xc2\x9b\xc2\xa0", "\\u007f\\u0080\\u009b\xc2\xa0"},
    {"\xe2\x80\xae\xe2\x80\xac\xe2\x81\xa6\xe2\x81\xa9\xe2\x80\xa8",
     R"(\u202e\u202c\u2066\u2069\u2028)"},
    {"\x9b\xff", R"(\x9b\xff)"},
    {"\xc0\x9b\xe0\x80\x9b", R"(\xc0\x9b\xe0\x80\x9b)"}, // ESC in overlong forms
    {"\xed\xa0\x80", R"(\xed\xa0\x80)"},                 // a surrogate
    {"\xf4\x90\x80\x80", R"(\xf4\x90\x80\x80)"},         // beyond Unicode
    {"\xe2\x82", R"(\xe2\x82)"},
    {"\xe2\x1b", R"(\xe2\u001b)"}};
  for (const auto& [text, shown] : rows) {
    CHECK(printable(text) == shown);
    CHECK(is_printable(text) == (text == shown));
  }
  CHECK(printable_line("a\nb\tc\x1b") == R"(a\nb\tc\u001b)");
}

TEST_CASE("printable: of any bytes it makes one line that needs no second pass") {
  std::mt19937 random{1};
  for (int round = 0; round < 2000; ++round) {
    std::string bytes(random() % 12, ' ');
    for (auto& c : bytes)
      c = static_cast<char>(random());
    auto line = printable_line(bytes);
    CHECK(is_printable(line));
    CHECK(line.find_first_of("\n\t\r\x1b\x7f") == std::string::npos);
  }
}

} // namespace troupe
