// What an expression costs at least, whatever its variables are. A part that names none is run. Of
// the others only that counts which no input can spare: an error of one operand of && or || is
// forgiven if a later one decides, so even failing early is a way to be cheap.
#include "config/cel/cost.hpp"
#include "config/cel/passes.hpp"

#include <algorithm>

namespace troupe::cel {
namespace {

/// Whether it names a variable, or one of the first `locals` locals.
bool has_inputs(const node& n, std::uint32_t locals) {
  return n.what == step::variable || (n.what == step::local && n.place < locals)
         || std::ranges::any_of(n.parts, [&](const node& p) { return has_inputs(p, locals); });
}

class floor_finder {
public:
  explicit floor_finder(const rehearsal& rehearse) : rehearse_(rehearse) {}

  certainty visit(const node& n, std::uint32_t locals) const {
    if (!has_inputs(n, locals))
      return rehearse_(n);
    if (n.what >= step::all)
      return loop(n, locals);
    switch (n.what) {
    case step::all_of:
    case step::any_of: return logic(n, locals);
    case step::choice: return choice(n, locals);
    case step::bind: return visit(n.parts[1], locals + 1);
    case step::index: // of an empty optional, the key is not looked at
    case step::or_else:
    case step::opt_map:
    case step::opt_flat_map: return {visit(n.parts[0], locals).cost};
    default: break;
    }
    auto asks = !n.overloads.empty() && n.overloads[0]->costs == price::authorization;
    certainty out{asks ? cost_of(price::authorization, 0, 0) : 0};
    for (const auto& part : n.parts)
      out.cost = plus(out.cost, visit(part, locals).cost);
    return out;
  }

private:
  static bool always(const certainty& part, bool truth) {
    return part.gives && part.gives->is(kind::boolean) && part.gives->is_true() == truth;
  }

  certainty logic(const node& n, std::uint32_t locals) const {
    auto deciding = n.what == step::any_of;
    std::uint64_t paid = 0;
    std::uint64_t cheapest = UINT64_MAX;
    for (const auto& part : n.parts) {
      auto one = visit(part, locals);
      if (!one.gives || always(one, deciding))
        cheapest = std::min(cheapest, plus(paid, one.cost));
      else
        paid = plus(paid, one.cost);
    }
    return {cheapest == UINT64_MAX ? paid : cheapest};
  }

  certainty choice(const node& n, std::uint32_t locals) const {
    auto condition = visit(n.parts[0], locals);
    auto then = always(condition, false) ? UINT64_MAX : visit(n.parts[1], locals).cost;
    auto other = always(condition, true) ? UINT64_MAX : visit(n.parts[2], locals).cost;
    return {plus(condition.cost, std::min(then, other))};
  }

  certainty loop(const node& n, std::uint32_t locals) const {
    auto range = visit(n.parts[0], locals);
    if (!range.gives || !(range.gives->is(kind::list) || range.gives->is(kind::map)))
      return {range.cost};
    auto may_stop = n.what == step::all || n.what == step::exists;
    auto may_skip = n.what == step::filter || n.what == step::exists_one || n.parts.size() == 3;
    auto rounds = may_stop ? std::min(range.gives->size, 1U) : range.gives->size;
    auto body = visit(n.parts[1], locals + (n.other.empty() ? 1 : 2));
    return {plus(range.cost, times(rounds, plus(body.cost, may_skip ? 0 : cost_of_round(n.what))))};
  }

  const rehearsal& rehearse_;
};

} // namespace

std::uint64_t floor_of(const node& root, const rehearsal& rehearse) {
  return floor_finder{rehearse}.visit(root, 0).cost;
}

} // namespace troupe::cel
