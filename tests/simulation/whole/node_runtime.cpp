#include "tests/simulation/whole/node_runtime.hpp"

namespace troupe::sim {
namespace {

fake::options habits(std::uint64_t seed, std::size_t node, std::uint64_t generation) {
  auto random = std::make_shared<random_source>(seed);
  auto span = [random](std::uint64_t least, std::uint64_t most) {
    return std::chrono::milliseconds{random->between(least, most)};
  };
  fake::options out;
  out.sandbox_start = 20ms;
  out.sandbox_stop = 10ms;
  out.pull = 100ms;
  out.behave = [span, random](const runtime::container_config& container,
                              const runtime::sandbox_config&) {
    fake::behaviour does{.start = span(5, 400), .on_term = span(0, 1500)};
    if (container.name == "task") {
      does.runs = span(10, 3000);
      does.exit_code = random->chance(1, 8) ? 1 : 0;
    } else if (container.ends) { // as on a node with `runtime: simulated`
      does.runs = span(10, 1000);
    }
    return does;
  };
  out.address = [node, generation](std::uint32_t nth) {
    return "10." + std::to_string(100 + node) + "."
           + std::to_string((generation * 16 + nth / 250) % 250) + "."
           + std::to_string(1 + nth % 250);
  };
  return out;
}

} // namespace

node_runtime::node_runtime(kernel::simulation& world, std::size_t node, std::uint64_t generation)
    : world_(world)
    , driver_(fake::make_driver(
        {[&world] { return world.now(); },
         [this](duration span, std::function<void()> work) { after(span, std::move(work)); }},
        habits(world.random()(), node, generation))) {}

void node_runtime::after(duration span, std::function<void()> work) {
  if (peeking_)
    return work();
  world_.after(span, [weak = weak_from_this(), work = std::move(work)] {
    if (auto still = weak.lock())
      still->frozen_ ? still->waiting_.push_back(work) : work();
  });
}

runtime::inventory node_runtime::peek() {
  runtime::inventory out;
  peeking_ = true;
  driver_->list([&out](result<runtime::inventory> there) {
    if (there)
      out = std::move(*there);
  });
  peeking_ = false;
  return out;
}

void node_runtime::set_away(bool away) {
  if (std::exchange(away_, away) != away)
    driver_->set_away(away);
}

void node_runtime::set_frozen(bool frozen) {
  frozen_ = frozen;
  if (!frozen)
    for (auto& work : std::exchange(waiting_, {}))
      after(0ns, std::move(work));
}

void node_runtime::lose_power() {
  auto was_away = away_;
  set_away(false);
  for (const auto& s : peek().sandboxes)
    driver_->lose_sandbox(s.id);
  set_away(was_away);
}

} // namespace troupe::sim
