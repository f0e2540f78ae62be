// The settings file of `troupe init` and `troupe join`.
#include "actors/main/install/split.hpp"
#include "tests/fuzz/surfaces.hpp"

namespace troupe::fuzz {

void run_machine_settings(std::string_view bytes) {
  auto all = install::split(std::string{bytes}, {}, {.master = true, .node = true});
  if (!all)
    return;
  // A key for both and the same for the node alone stand twice there, and are refused.
  if (auto again = install::split(all->node.yaml, {}, {.node = true}))
    expect(again->node.keys == all->node.keys, "no value of the node's share passes for a key");
}

} // namespace troupe::fuzz
