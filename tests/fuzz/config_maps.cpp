// What a cluster answers to the clients and watches of a chaos run: each line as an object, a list
// and an event.
#include "actors/chaos/observers/data/ledger.hpp"
#include "actors/chaos/observers/data/streams.hpp"
#include "tests/fuzz/surfaces.hpp"

#include <sstream>

namespace troupe::fuzz {

void run_config_maps(std::string_view bytes) {
  namespace data = chaos::data;
  data::streams watches{{"The watch"}};
  data::ledger book;
  std::istringstream lines{std::string{bytes}};
  for (std::string line; std::getline(lines, line);) {
    expect(data::text_of(chaos::answer{500, line}).size() <= 200, "an answer is told in short");
    if (const auto one = data::read_item(line)) {
      expect(!one->name.empty() && one->version != 0, "an object has a name and a version");
      watches.acknowledged(*one);
    }
    if (const auto all = data::read_listing(line)) {
      watches.stored(*all);
      book.look(*all, 1s, 2s);
      watches.listed(0, *all);
      expect(!watches.difference(0, *all), "a watch shows what it has just listed");
    }
    if (const auto event = data::read_news(line); event && event->of.version != 0)
      expect(watches.told(0, *event) || watches.version(0) == event->of.version,
             "a watch is resumed from its last event");
  }
}

} // namespace troupe::fuzz
