// What a chaos run's watches bring: each line is an object, after a digit for its kind.
#include "actors/chaos/observers/objects/addresses.hpp"
#include "actors/chaos/observers/objects/bindings.hpp"
#include "actors/chaos/observers/objects/identities.hpp"
#include "actors/chaos/observers/objects/rollouts.hpp"
#include "actors/chaos/observers/objects/runs.hpp"
#include "tests/fuzz/surfaces.hpp"

#include <sstream>

namespace troupe::fuzz {

void run_objects(std::string_view bytes) {
  namespace objects = chaos::objects;
  std::vector<objects::kind> kinds;
  for (const auto& row : objects::kind_rows())
    kinds.push_back(row.kind);
  objects::history past{kinds};
  revision version{};
  std::istringstream lines{std::string{bytes}};
  for (std::string line; std::getline(lines, line) && !line.empty();) {
    auto o = objects::read_seen(kinds[static_cast<unsigned char>(line[0] - '0') % kinds.size()],
                                line.substr(1));
    if (!o)
      continue;
    expect(!o->meta.name.empty(), "an object has a name");
    o->meta.version = ++version;
    o->meta.uid = o->address(); // the API gives none twice
    past.changed(std::make_shared<const objects::seen>(*o), !o->label("gone").empty(), {});
  }
  for (auto k : kinds)
    past.reached(k, version);
  const objects::namespaces scope{""};
  std::tuple judges{objects::binding_judge{}, objects::address_judge{},
                    objects::identity_judge{scope}, objects::run_judge{scope},
                    objects::rollout_judge{scope}};
  objects::remarks said;
  while (const auto next = past.next())
    std::apply([&](auto&... judge) { (judge.take(*next, said), ...); }, judges);
  for (const auto& b : said.breaches)
    expect(b.sentence.ends_with('.') && !b.object.empty(),
           "a breach is a sentence about an object");
  for (const auto& t : objects::census{past.latest(), ""}.restless())
    expect(!t.text.empty(), "what is restless says why");
}

} // namespace troupe::fuzz
