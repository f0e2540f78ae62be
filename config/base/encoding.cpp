#include "config/base/encoding.hpp"

#include <boost/locale/utf.hpp>

#include <algorithm>
#include <array>
#include <iterator>

namespace troupe {
namespace {

using text = std::string_view;

struct form {
  text start; // of a file in it; '?' is any byte
  const char* name;
  std::size_t mark; // bytes of `start` that are no text
};

// The longer first: a mark of UTF-32 begins like one of UTF-16.
constexpr std::array<form, 9> forms{{
  {text{"\0\0\xfe\xff", 4}, "UTF-32BE", 4},
  {text{"\xff\xfe\0\0", 4}, "UTF-32LE", 4},
  {text{"\0\0\0?", 4}, "UTF-32BE", 0},
  {text{"?\0\0\0", 4}, "UTF-32LE", 0},
  {text{"\xfe\xff", 2}, "UTF-16BE", 2},
  {text{"\xff\xfe", 2}, "UTF-16LE", 2},
  {text{"\0?", 2}, "UTF-16BE", 0},
  {text{"?\0", 2}, "UTF-16LE", 0},
  {text{"\xef\xbb\xbf", 3}, "UTF-8", 3},
}};

form form_of(text bytes) {
  for (const auto& f : forms)
    if (bytes.size() >= f.start.size()
        && std::equal(f.start.begin(), f.start.end(), bytes.begin(),
                      [](char wanted, char is) { return wanted == '?' ? is != 0 : wanted == is; }))
      return f;
  return {{}, "UTF-8", 0};
}

/// What could be converted, and how many bytes that took.
struct converted {
  std::string out;
  std::size_t read = 0;
};

// Not by iconv, whose converters are modules of the system's own C library: the archive has none.
namespace utf = boost::locale::utf;

void append_utf8(std::string& to, utf::code_point c) {
  utf::utf_traits<char>::encode(c, std::back_inserter(to));
}

template <class Unit> converted convert_units(text bytes, bool big_end_first) {
  std::basic_string<Unit> units;
  for (; bytes.size() >= sizeof(Unit); bytes.remove_prefix(sizeof(Unit))) {
    std::uint32_t unit = 0;
    for (std::size_t i = 0; i < sizeof(Unit); ++i)
      unit =
        unit << 8U | static_cast<unsigned char>(bytes[big_end_first ? i : sizeof(Unit) - 1 - i]);
    units.push_back(static_cast<Unit>(unit));
  }
  converted done;
  for (auto at = units.begin(); at != units.end();) {
    auto c = utf::utf_traits<Unit>::decode(at, units.end());
    if (!utf::is_valid_codepoint(c))
      break;
    append_utf8(done.out, c);
    done.read = (at - units.begin()) * sizeof(Unit);
  }
  return done;
}

converted convert(text bytes, text from) {
  if (from.starts_with("UTF-32"))
    return convert_units<char32_t>(bytes, from.ends_with("BE"));
  if (from.starts_with("UTF-16"))
    return convert_units<char16_t>(bytes, from.ends_with("BE"));
  return convert_units<char>(bytes, false);
}

} // namespace

result<std::string> to_utf8(text bytes) {
  auto from = form_of(bytes);
  auto body = bytes.substr(from.mark);
  auto done = convert(body, from.name);
  if (done.out.find('\n') == done.out.npos) // old Macs end lines with a carriage return alone
    std::replace(done.out.begin(), done.out.end(), '\r', '\n');
  if (done.read == body.size())
    return std::move(done.out);
  auto line = std::to_string(1 + std::count(done.out.begin(), done.out.end(), '\n'));
  if (from.name != text{"UTF-8"})
    return failure{.reason = reason::invalid,
                   .message = "line " + line + ": the text is not valid " + from.name};
  const auto before = text{done.out}.substr(done.out.rfind('\n') + 1); // npos + 1 is 0
  const auto column =
    1 + std::ranges::count_if(before, [](unsigned char c) { return (c & 0xc0U) != 0x80U; });
  return failure{.reason = reason::invalid,
                 .message = "line " + line + ", column " + std::to_string(column)
                            + ": the text is not in UTF-8; save the file as UTF-8"};
}

} // namespace troupe
