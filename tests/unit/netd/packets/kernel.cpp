#include "tests/unit/netd/packets/kernel.hpp"

#include <algorithm>

namespace troupe::netd::packets {
namespace {

using flights = std::map<flight, double>;
constexpr int deepest_jump = 15;

/// One packet's way through the hooks.
class journey {
public:
  journey(const kernel& k, const packet& p) : k_(k), p_(p) {
    flights all{{flight{.to = p.to}, 1}};
    if (p.from == origin::node) {
      pass(hook::output, "", all);
      pass(hook::postrouting, "", all);
      auto own = take_own(all);
      pass(hook::prerouting, "lo", own);
      pass(hook::input, "lo", own);
      all.merge(own);
    } else {
      const auto& in = p.from == origin::pod_here ? k.on.bridge : k.on.uplink;
      pass(hook::prerouting, in, all);
      auto own = take_own(all);
      pass(hook::input, in, own);
      pass(hook::forward, in, all);
      auto steered = std::exchange(own, {});
      own = take_own(steered);
      pass(hook::output, in, steered);
      all.merge(steered);
      pass(hook::postrouting, in, all);
      all.merge(own);
    }
    for (const auto& [f, chance] : all)
      ends.push_back({f.to == p.to ? outcome{.masqueraded = f.masqueraded}
                                   : outcome{outcome::kind::translated, f.to, f.masqueraded},
                      f, chance});
  }

  struct end {
    outcome is;
    flight last;
    double chance = 0;
  };
  std::vector<end> ends;

private:
  bool is_taken_in(const flight& f) const { return !f.steered && k_.takes_in && k_.takes_in(f); }

  bool has_left(hook at, const flight& f) const {
    return at == hook::input && f.steered && !k_.on.has(f.to.ip);
  }

  /// Those that are for the machine itself.
  flights take_own(flights& all) const {
    flights out;
    for (auto at = all.begin(); at != all.end();)
      if (const auto one = at++; k_.on.has(one->first.to.ip) || is_taken_in(one->first))
        out.insert(all.extract(one));
    return out;
  }

  void pass(hook at, const std::string& in, flights& all) {
    in_ = in;
    leaves_ = at >= hook::forward;
    const bool has_nat = in != "lo" && p_.over != transport::solicitation
                         && (at != hook::output || p_.from == origin::node);
    const int nat_place = at == hook::prerouting || at == hook::output ? -100 : 100;
    std::multimap<std::pair<int, int>, std::pair<const table*, const chain*>> bases;
    for (const auto& [table_name, t] : k_.tables)
      for (const auto& [name, c] : t.chains)
        if (c.at == at && (has_nat || !c.nat))
          bases.insert({{c.nat ? nat_place : c.priority, c.priority}, {&t, &c}});
    for (const auto& [place, base] : bases) {
      flights entering;
      accepted_.clear();
      for (const auto& [f, chance] : all)
        ((base.second->nat && f.bound) || has_left(at, f) ? accepted_ : entering)[f] += chance;
      all = through(*base.first, *base.second, std::move(entering), 0);
      for (const auto& [f, chance] : accepted_)
        all[f] += chance;
    }
    for (auto [f, chance] : std::exchange(all, {})) {
      auto unbound = f;
      unbound.bound = false;
      all[unbound] += chance;
    }
  }

  step follow(const table& t, const rule& r, flight& f, std::size_t drawn) const {
    const auto out = leaves_ ? k_.on.interface_to(f.to.ip) : std::string{};
    const sight seen{k_, t, p_, in_, out, f, drawn};
    for (const auto& one : r.statements)
      if (auto said = one(seen))
        return std::move(*said);
    return {};
  }

  /// Returns those that come back from the chain.
  flights through(const table& t, const chain& c, flights all, int depth) {
    if (depth > deepest_jump)
      throw std::logic_error{"the jumps of " + t.name + " are too deep"};
    flights back;
    for (auto r = c.rules.begin(); r != c.rules.end() && !all.empty(); ++r) {
      ++k_.visited;
      std::map<std::pair<std::string, step::kind>, flights> leaving;
      for (const auto& [before, so_far] : std::exchange(all, {}))
        for (std::size_t drawn = 0; drawn < std::max<std::size_t>(r->chances.size(), 1); ++drawn) {
          const auto chance = so_far * (r->chances.empty() ? 1 : r->chances[drawn]);
          auto f = before;
          switch (const auto said = follow(t, *r, f, drawn); said.is) {
          case step::kind::next: all[f] += chance; break;
          case step::kind::back: back[f] += chance; break;
          case step::kind::accept: accepted_[f] += chance; break;
          case step::kind::drop: ends.push_back({{outcome::kind::dropped}, f, chance}); break;
          case step::kind::reject: ends.push_back({{outcome::kind::refused}, f, chance}); break;
          default: leaving[{said.chain, said.is}][f] += chance;
          }
        }
      for (auto& [to, some] : leaving) {
        if (!t.chains.contains(to.first))
          throw std::logic_error{t.name + " has no chain " + to.first};
        for (const auto& [f, chance] :
             through(t, t.chains.at(to.first), std::move(some), depth + 1))
          (to.second == step::kind::jump ? all : back)[f] += chance;
      }
    }
    for (const auto& [f, chance] : all)
      back[f] += chance;
    return back;
  }

  const kernel& k_;
  const packet& p_;
  std::string in_;
  bool leaves_ = false; // the hook knows the outgoing interface
  flights accepted_;    // by the base chain at hand
};

} // namespace

std::optional<std::string> sight::recall(const memory_place& at, std::uint32_t seconds) const {
  if (auto own = now.notes.find(at); own != now.notes.end())
    return own->second;
  const auto kept = of.memory.find(at);
  if (kept == of.memory.end() || of.seconds - kept->second.written > seconds)
    return std::nullopt;
  return kept->second.value;
}

step sight::translate(endpoint to) const {
  now.to = std::move(to);
  now.bound = true;
  return {step::kind::accept};
}

step sight::masquerade() const {
  now.masqueraded = true;
  now.bound = true;
  return {step::kind::accept};
}

statement condition(std::function<bool(const sight&)> test, bool wanted) {
  return [test = std::move(test), wanted](const sight& s) {
    return test(s) == wanted ? std::nullopt : std::optional{step{}};
  };
}

fate kernel::fate_of(const packet& p) const {
  const journey made{*this, p};
  fate out;
  for (const auto& one : made.ends)
    out[one.is] += one.chance;
  return out;
}

outcome kernel::send(const packet& p, random_source& random) {
  constexpr std::uint64_t grains = 1U << 30U;
  const journey made{*this, p};
  auto left = static_cast<double>(random.below(grains)) / grains;
  const auto* taken = made.ends.data();
  for (; taken != &made.ends.back() && left >= taken->chance; ++taken)
    left -= taken->chance;
  for (const auto& [at, value] : taken->last.notes)
    if (value)
      memory[at] = {*value, seconds};
    else
      memory.erase(at);
  return taken->is;
}

} // namespace troupe::netd::packets
