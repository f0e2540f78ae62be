#include "config/cel/program.hpp"

#include "config/cel/cost.hpp"
#include "config/cel/passes.hpp"
#include "config/schema/pattern.hpp"

#include <algorithm>
#include <array>
#include <list>
#include <re2/re2.h>
#include <utility>

namespace troupe::cel {

struct program::compiled {
  explicit compiled(dialect spoken) : constants(spoken) {}

  /// Does now what every evaluation would do alike. Throws syntax_error and exhausted.
  void prepare(node& n) {
    for (auto& part : n.parts)
      prepare(part);
    n.parts.shrink_to_fit();
    set_fare(n);
    if (is_in_nothing(n))
      n = {.if_present = n.if_present, .at = n.at, .constant = of_bool(false)};
    if (n.what == step::variable)
      used[n.place] = true;
    if (!n.overloads.empty() && n.overloads[0]->costs == price::pattern)
      prepare_pattern(n.parts[1]);
    auto time = n.name == "duration" || n.name == "timestamp";
    auto converts = time || kind_named(n.name) || n.name == "dyn" || n.name == "quantity"
                    || n.name == "cidr" || n.name == "semver";
    if (!(n.what == step::list || n.what == step::map || (n.what == step::call && converts))
        || !std::ranges::all_of(n.parts, [](const node& p) { return p.what == step::constant; }))
      return;
    if (auto made = walk(n, {}, constants); !made.failed())
      n = {.if_present = n.if_present, .at = n.at, .constant = made};
    else if (time && constants.as_kubernetes())
      throw syntax_error{n.at + 1, "invalid " + n.name + " argument"};
  }

  /// Kubernetes does not even look at the `x` of `x in []`.
  bool is_in_nothing(const node& n) const {
    return constants.as_kubernetes() && n.name == "@in" && n.parts[1].constant.is(kind::list)
           && n.parts[1].constant.size == 0;
  }

  void prepare_pattern(node& n) {
    constexpr int most_instructions = 1'000'000; // of all patterns: 8 MB
    if (!n.constant.is(kind::string))
      return;
    const auto& made = patterns.emplace_back(schema::re2_form(n.constant.text()), re2::RE2::Quiet);
    if (!made.ok() && constants.as_kubernetes())
      throw syntax_error{n.at, "invalid matches argument: " + made.error()};
    if ((instructions += made.ProgramSize()) > most_instructions)
      throw syntax_error{n.at, "the patterns of the expression are too large"};
    n.constant.beside = &made;
  }

  value evaluate(const node& n, inputs* given, evaluation& run) const;

  evaluation constants;
  std::list<re2::RE2> patterns;
  int instructions = 0;
  node root;
  std::size_t locals = 0;
  estimate expected;
  std::vector<bool> used;
};

result<program> program::compile(std::string_view source, const declarations& known) {
  auto made = std::make_shared<compiled>(known.spoken);
  OR_RETURN(made->root, parse(source, made->constants));
  made->locals = resolve(made->root, known);
  if (known.checked) {
    OR_RETURN(made->expected, check(made->root, known, source));
  }
  made->used.resize(known.variables.size());
  try {
    made->prepare(made->root);
  } catch (const syntax_error& wrong) {
    return failure{reason::invalid, complaint(source, wrong.at, wrong.what)};
  } catch (const exhausted& limit) {
    return failure{reason::invalid, limit.why};
  }
  program out;
  out.made_ = std::move(made);
  return out;
}

value program::compiled::evaluate(const node& n, inputs* given, evaluation& run) const {
  auto* outer = std::exchange(run.given_, given);
  auto left = run.ceiling_ - run.cost_; // of the program that waits for this one, if any
  run.ceiling_ = run.cost_ + cost_of_one_call;
  value out;
  try {
    const evaluation::descent deeper{run, n.height};
    std::array<value, 4> few;
    out = walk(n, locals <= few.size() ? few : run.make<value>(locals), run);
  } catch (const exhausted& limit) {
    run.ended_ = true;
    out = of_error(limit.why);
  }
  run.given_ = outer;
  run.ceiling_ = run.cost_ + left;
  return out;
}

value program::evaluate(inputs& given, evaluation& run) const {
  return made_->evaluate(made_->root, &given, run);
}

std::uint64_t program::least_cost(evaluation& run) const {
  return floor_of(made_->root, [&](const node& n) {
    auto before = run.cost_;
    run.ended_ = false;
    auto gives = made_->evaluate(n, nullptr, run);
    auto cost = run.cost_ - before;
    return run.ended_ && cost <= cost_of_one_call ? certainty{} : certainty{cost, gives};
  });
}

const type& program::gives() const { return made_->expected.of; }
std::uint64_t program::estimated_cost() const { return made_->expected.cost; }
bool program::uses(std::size_t place) const { return made_->used[place]; }

} // namespace troupe::cel
