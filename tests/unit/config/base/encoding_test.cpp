// Files as Windows and editors save them.
#include "config/base/encoding.hpp"

#include <doctest/doctest.h>

namespace troupe {
namespace {

struct row {
  const char* name;
  std::string_view bytes;
  std::string_view text; // what it says; "": it is refused
  std::string_view refusal;
};

using namespace std::literals;

const row rows[] = {
  {"UTF-8 as it is", "a: caf\xc3\xa9\n"sv, "a: caf\xc3\xa9\n", ""},
  {"UTF-8 with a mark",
   "\xef\xbb\xbf"
   "a: 1"sv,
   "a: 1", ""},
  {"UTF-16 with a mark, little end first",
   "\xff\xfe"
   "a\0\xe9\0"sv,
   "a\xc3\xa9", ""},
  {"UTF-16 with a mark, big end first", "\xfe\xff\0a\0\xe9"sv, "a\xc3\xa9", ""},
  {"UTF-16 without a mark", "a\0:\0 \0001\0"sv, "a: 1", ""},
  {"UTF-32 with a mark", "\xff\xfe\0\0a\0\0\0"sv, "a", ""},
  {"lines of an old Mac", "a: 1\rb: 2\r"sv, "a: 1\nb: 2\n", ""},
  {"lines of Windows stay", "a: 1\r\nb: 2"sv, "a: 1\r\nb: 2", ""},
  {"Windows-1252 is located, not quoted", "a: 1\nb: my caf\xe9 \n"sv, "",
   "line 2, column 10: the text is not in UTF-8; save the file as UTF-8"},
  {"columns count characters", "\xc3\xa9: \x93x\x94"sv, "",
   "line 1, column 4: the text is not in UTF-8; save the file as UTF-8"},
  {"a pair of surrogates", "\xfe\xff\xd8\x3d\xde\0"sv, "\xf0\x9f\x98\x80", ""},
  {"a surrogate alone", "\xfe\xff\xd8\x3d\0x"sv, "", "line 1: the text is not valid UTF-16BE"},
  {"beyond Unicode", "\0\0\xfe\xff\0\x11\0\0"sv, "", "line 1: the text is not valid UTF-32BE"},
  {"half a character of UTF-16",
   "\xff\xfe"
   "a\0\n\0b"sv,
   "", "line 2: the text is not valid UTF-16LE"},
};

TEST_CASE("encoding: a file is read in what it was saved as") {
  for (const auto& r : rows) {
    INFO(r.name);
    auto got = to_utf8(r.bytes);
    CHECK((got ? *got : "") == r.text);
    CHECK((got ? "" : got.error().message) == r.refusal);
  }
  CHECK(to_utf8("")->empty());
}

TEST_CASE("encoding: a long file is read whole") {
  std::string wide;
  for (int i = 0; i < 10'000; ++i)
    wide += "x"s + '\0';
  CHECK(*to_utf8("\xff\xfe" + wide) == std::string(10'000, 'x'));
}

} // namespace
} // namespace troupe
