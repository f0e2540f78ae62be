// Files of chaos scenarios, and the requests by which a master hosts a run.
#include "actors/chaos/record/wish.hpp"
#include "actors/chaos/run/read.hpp"
#include "actors/chaos/run/victims.hpp"
#include "config/base/printable.hpp"
#include "tests/fuzz/surfaces.hpp"

#include <set>

namespace troupe::fuzz {

void run_scenarios(std::string_view bytes) {
  const auto read = chaos::read_scenario(bytes, "f");
  if (!read) {
    const auto& said = read.error().message;
    expect(said.starts_with("f:") && said[2] >= '1' && said[2] <= '9', "a mistake has its line");
    expect(printable_line(said) == said, "a mistake is one printable line");
    return;
  }
  for (const auto& rule : read->faults)
    for (auto lasts : {rule.lasts.least, rule.lasts.most})
      expect(chaos::check(chaos::unaimed(rule, {.lasts = lasts})).has_value(),
             "a process takes every fault of a scenario that was read");
}

void run_wishes(std::string_view bytes) {
  const auto read = chaos::read_wish(bytes);
  if (!read)
    return expect(read.error().reason == reason::bad_request, "a mistake is the asker's");
  const std::set<std::string> options{"-",  "--kill", "--probe", "--expect",
                                      "-n", "--for",  "--seed",  "--majority"};
  for (const auto& word : read->words)
    expect(printable_line(word) == word && (!word.starts_with('-') || options.contains(word)),
           "no value becomes an option of the command");
}

} // namespace troupe::fuzz
