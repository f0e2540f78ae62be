// The report for a terminal.
#include "actors/chaos/report/report.hpp"
#include "actors/chaos/report/words.hpp"
#include "config/base/printable.hpp"

namespace troupe::chaos {
namespace {

std::string left_aligned(std::string_view text, std::size_t width) {
  return std::string{text} + std::string(width - std::min(width, text.size()), ' ');
}

/// Later lines are indented, so that none can pass for a line of the report.
std::string paragraph(std::string_view start, std::string_view text) {
  std::string out{start};
  for (auto c : printable(text))
    out += c == '\n' ? std::string{"\n      "} : std::string{c};
  return out + "\n";
}

std::string break_text(const outcome& o, const finding& f) {
  return "\n"
         + paragraph("", f.invariant + " broke at " + stopwatch(f.at - o.began)
                           + (f.object.empty() ? "" : " (" + f.object + ")") + ":")
         + paragraph("  ", f.sentence);
}

std::string suspects_text(const outcome& o, instant at) {
  const auto blows = blows_before(o, at);
  std::string out = blows.empty() ? "No fault came before it.\n" : "The faults just before it:\n";
  for (const auto* b : blows)
    out += "  " + stopwatch(b->at - o.began) + "  " + printable_line(describe(b->what)) + " (fault "
           + std::to_string(b->number) + ")\n";
  return out;
}

} // namespace

std::string text_report(const outcome& o) {
  auto out = printable_line(headline(o)) + "\n";
  if (!o.trouble.empty())
    out += paragraph("  ", o.trouble);
  const auto* first = first_break(o);
  std::string others;
  for (const auto* f : findings_in_order(o)) {
    if (f->is != standing::broken)
      others +=
        paragraph("  " + left_aligned(name_of(f->is), 11), f->invariant + ": " + f->sentence);
    else
      out += break_text(o, *f) + (f == first ? suspects_text(o, f->at) : "");
  }
  if (first != nullptr)
    out += "\n";
  for (const auto& sentence : deeds(o))
    out += printable_line(sentence) + "\n";
  out += others;
  if (first == nullptr && o.verdict != verdict::broken)
    return out + "Seed: " + std::to_string(o.seed) + "\n";
  out += "\nSeed:    " + std::to_string(o.seed) + "\n";
  if (!o.repeat.empty())
    out += "Repeat:  " + printable_line(o.repeat) + "\n";
  if (!o.console.empty())
    out += "Console: " + printable_line(console_address(o)) + "\n";
  return out;
}

std::string progress_line(const outcome& o, const event& e) {
  const auto time = stopwatch(e.at - o.began);
  return std::string(7 - std::min<std::size_t>(7, time.size()), ' ') + time + "  "
         + left_aligned(name_of(e.lane), 11) + printable_line(e.text);
}

} // namespace troupe::chaos
