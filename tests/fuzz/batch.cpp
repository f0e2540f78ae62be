// Cron lines and lists of indexes.
#include "config/batch/cron.hpp"
#include "config/batch/indexes.hpp"
#include "tests/fuzz/surfaces.hpp"

namespace troupe::fuzz {

void run_batch(std::string_view bytes) {
  if (auto set = batch::indexes::parse(bytes)) {
    auto again = batch::indexes::parse(set->text());
    expect(again && *again == *set, "indexes are read as they were written");
  }
  constexpr instant now{1'800'000'000s};
  auto times = batch::schedule::parse(bytes);
  if (auto next = times ? times->next(now) : std::nullopt) {
    expect(*next > now, "the next time is later");
    expect(times->last(now, *next) == next && !times->last(now, *next - 1s),
           "no time lies before the next");
  }
}

} // namespace troupe::fuzz
