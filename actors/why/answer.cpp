#include "actors/why/answer.hpp"

#include "actors/why/limits.hpp"
#include "config/base/printable.hpp"

namespace troupe::why {
namespace {

void append(std::string& out, std::string_view title, const std::vector<std::string>& lines) {
  if (lines.empty())
    return;
  out += std::string{title} + "\n";
  for (const auto& line : lines)
    out += "  " + printable_line(line) + "\n";
}

} // namespace

answer shortened(answer a) {
  auto shorten = [&](std::string& line) {
    a.cut_short = a.cut_short || line.size() > longest_line;
    line = cut(std::move(line), longest_line);
  };
  shorten(a.about);
  shorten(a.says);
  for (auto* part : {&a.evidence, &a.change, &a.also, &a.ruled_out, &a.unread}) {
    if (auto all = part->size(); all > most_lines) {
      a.cut_short = true;
      part->resize(most_lines);
      part->back() = "and " + std::to_string(all - most_lines + 1) + " more";
    }
    for (auto& line : *part)
      shorten(line);
  }
  return a;
}

std::string as_text(const answer& a) {
  auto out = printable_line(a.about + " " + a.says) + "\n";
  for (const auto& line : a.evidence)
    out += "  " + printable_line(line) + "\n";
  append(out, "what would change it:", a.change);
  append(out, "also:", a.also);
  append(out, "ruled out:", a.ruled_out);
  append(out, "not known, because it could not be read:", a.unread);
  if (a.cut_short)
    out += "this answer was cut short at a limit, and may be incomplete\n";
  return out;
}

json as_json(const answer& a) {
  return {{"known", a.known}, {"about", a.about},        {"situation", a.situation},
          {"says", a.says},   {"evidence", a.evidence},  {"change", a.change},
          {"also", a.also},   {"ruledOut", a.ruled_out}, {"unread", a.unread},
          {"cutShort", a.cut_short}};
}

} // namespace troupe::why
