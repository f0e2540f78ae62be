// The evaluator.
#include "config/cel/cost.hpp"
#include "config/cel/library/shared.hpp"
#include "config/cel/passes.hpp"

#include <array>
#include <cmath>

namespace troupe::cel {
namespace {

/// The operands of && or ||: one that decides wins over every error.
class verdict {
public:
  explicit verdict(bool deciding) : deciding_(deciding), so_far_(of_bool(!deciding)) {}

  /// Whether that decides.
  bool take(const value& v) {
    if (v.is(kind::boolean)) {
      if (v.is_true() == deciding_)
        so_far_ = v;
      return v.is_true() == deciding_;
    }
    if (!so_far_.failed())
      so_far_ = refusal_of(v);
    return false;
  }
  const value& so_far() const { return so_far_; }

private:
  bool deciding_;
  value so_far_;
};

class walker {
public:
  walker(std::span<value> locals, evaluation& run) : locals_(locals), run_(run) {}

  value visit(const node& n) {
    run_.work(1);
    if (n.what == step::constant)
      return n.constant;
    if (n.what != step::select && n.what != step::index) // these pay when they find
      run_.charge(n.fare);
    switch (n.what) {
    case step::name: return run_.error("no such attribute(s): " + n.name);
    case step::variable: return run_.given().variable(n.place, run_);
    case step::local: return locals_[n.place];
    case step::select:
    case step::has:
    case step::index: return access(n);
    case step::call: return call(n);
    case step::all_of:
    case step::any_of: return logic(n);
    case step::choice: {
      auto condition = visit(n.parts[0]);
      return condition.is(kind::boolean) ? visit(n.parts[condition.is_true() ? 1 : 2])
                                         : refusal_of(condition);
    }
    case step::list: return list(n);
    case step::map:
    case step::object: return map(n);
    case step::bind: locals_[n.place] = visit(n.parts[0]); return visit(n.parts[1]);
    case step::or_else:
    case step::opt_map:
    case step::opt_flat_map: return on_optional(n);
    default: return loop(n);
    }
  }

private:
  value logic(const node& n) {
    verdict out{n.what == step::any_of};
    for (const auto& part : n.parts)
      if (out.take(visit(part)))
        break;
    return out.so_far();
  }

  value call(const node& n) {
    if (n.overloads.empty())
      return run_.error("no such overload: " + n.name);
    std::array<value, most_arguments> room;
    auto given = std::span{room}.first(n.parts.size());
    for (std::size_t i = 0; i < given.size(); ++i)
      if (given[i] = visit(n.parts[i]); given[i].failed())
        return given[i];
    for (const auto* one : n.overloads)
      if (one->accepts(given)) {
        if (n.flat) // a list's elements count as work when they are looked at
          run_.work(room[0].is(kind::string) || room[0].is(kind::bytes) ? room[0].size / 64 : 0);
        else
          run_.charge(cost_of(one->costs, room[0], room[1], run_));
        return one->perform(given, run_);
      }
    return no_overload();
  }

  std::optional<value> find(const value& from, const value& key, bool may_lack) {
    if (from.has_keys())
      return look_up(from, key, run_);
    if (!from.is(kind::list))
      return may_lack && !run_.as_kubernetes() ? std::optional{missing(from, key)} : std::nullopt;
    if (!key.is_number() || std::trunc(as_real(key)) != as_real(key))
      return run_.error("unsupported index in list: " + plain_text(key));
    if (auto index = as_real(key); index >= 0 && index < from.size)
      return element(from, static_cast<std::size_t>(index), run_);
    return std::nullopt;
  }

  value missing(const value& from, const value& key) {
    return run_.error((from.is(kind::list) ? "index out of bounds: " : "no such key: ")
                      + plain_text(key));
  }

  value access(const node& n) {
    auto from = visit(n.parts[0]);
    if (from.failed())
      return from;
    auto lenient = n.lenient || from.is(kind::optional);
    if (from.is(kind::optional)) {
      if (!from.held)
        return n.what == step::has ? of_bool(false) : from;
      from = from.as<value>();
    }
    auto key =
      n.what == step::index ? visit(n.parts[1]) : of_text(from.is(kind::object) ? n.other : n.name);
    if (key.failed())
      return key;
    auto found = find(from, key, lenient || n.what == step::has);
    if (n.what == step::has)
      return found && found->failed() ? *found : of_bool(found.has_value());
    run_.charge(found ? n.fare : 0);
    if (lenient)
      return found ? run_.some(*found) : none();
    return found ? *found : missing(from, key);
  }

  value on_optional(const node& n) {
    auto subject = visit(n.parts[0]);
    if (!subject.is(kind::optional))
      return n.what == step::or_else && run_.as_kubernetes() ? subject : refusal_of(subject);
    if (!subject.held)
      return n.what == step::or_else ? visit(n.parts[1]) : subject;
    if (n.what == step::or_else)
      return n.lenient ? subject : subject.as<value>();
    locals_[n.place] = subject.as<value>();
    auto out = visit(n.parts[1]);
    return n.what == step::opt_map ? run_.some(out) : out;
  }

  /// Of a list or map that is written out; nothing: it is left out.
  std::optional<value> content(const node& n) {
    auto v = visit(n);
    if (!n.if_present)
      return v;
    if (!v.is(kind::optional))
      return refusal_of(v);
    return v.held ? std::optional{v.as<value>()} : std::nullopt;
  }

  value list(const node& n) {
    auto out = run_.make<value>(n.parts.size());
    std::size_t count = 0;
    for (const auto& part : n.parts)
      if (auto v = content(part)) {
        if (v->failed())
          return *v;
        out[count++] = *v;
      }
    return of_list(out.first(count));
  }

  value map(const node& n) {
    auto out = run_.make<entry>(n.parts.size() / 2);
    std::size_t count = 0;
    for (std::size_t i = 0; i < n.parts.size(); i += 2) {
      auto key = visit(n.parts[i]);
      if (auto v = key.failed() ? key : content(n.parts[i + 1])) {
        if (v->failed())
          return *v;
        out[count++] = {key, *v};
      }
    }
    return of_map(out.first(count), run_, run_.as_kubernetes());
  }

  /// Sets the locals for one element after the other, until `ends` answers true.
  template <class Round> void each(const node& n, const value& range, Round ends) {
    auto pairs = range.has_keys() ? entries(range, run_) : std::span<const entry>{};
    for (std::size_t i = 0; i < range.size; ++i) {
      auto one = pairs.empty() ? entry{of_size(i), element(range, i, run_)} : pairs[i];
      locals_[n.place] = n.other.empty() && pairs.empty() ? one.mapped : one.key;
      if (!n.other.empty())
        locals_[n.place + 1] = one.mapped;
      if (ends())
        return;
    }
  }

  value loop(const node& n) {
    auto range = visit(n.parts[0]);
    if (!range.is(kind::list) && !range.has_keys())
      return refusal_of(range);
    if (n.what != step::all && n.what != step::exists)
      return gather(n, range);
    verdict out{n.what == step::exists};
    each(n, range, [&] {
      run_.charge(cost_of_round(n.what));
      return out.take(visit(n.parts[1]));
    });
    return out.so_far();
  }

  value gather(const node& n, const value& range) {
    auto only_tests = n.what == step::filter || n.what == step::exists_one;
    std::vector<entry> kept; // the first local, and what the body made
    value last;
    each(n, range, [&] {
      auto wanted = only_tests || n.parts.size() == 3 ? visit(n.parts[1]) : of_bool(true);
      run_.charge(wanted.is_true() ? cost_of_round(n.what) : 0);
      if (wanted.is_true()) {
        last = only_tests ? locals_[n.place] : visit(n.parts.back());
        kept.push_back({locals_[n.place], last});
      } else if (!wanted.is(kind::boolean)) {
        last = refusal_of(wanted);
      }
      return last.failed();
    });
    return last.failed() ? last : gathered(n.what, kept);
  }

  value gathered(step what, std::vector<entry>& kept) {
    if (what == step::exists_one)
      return of_bool(kept.size() == 1);
    if (what == step::sort_by)
      return keys_by_values(kept, run_);
    if (what == step::to_entries)
      for (const auto& one : std::exchange(kept, {})) {
        if (!one.mapped.is(kind::map))
          return no_overload();
        auto more = entries(one.mapped, run_);
        run_.expect((kept.size() + more.size()) * sizeof(entry));
        kept.insert(kept.end(), more.begin(), more.end());
      }
    if (what == step::to_map || what == step::to_entries) {
      auto out = run_.make<entry>(kept.size());
      std::ranges::copy(kept, out.begin());
      return of_map(out, run_);
    }
    auto out = run_.make<value>(kept.size());
    std::ranges::transform(kept, out.begin(), &entry::mapped);
    return of_list(out);
  }

  std::span<value> locals_;
  evaluation& run_;
};

} // namespace

value walk(const node& root, std::span<value> locals, evaluation& run) {
  return walker{locals, run}.visit(root);
}

} // namespace troupe::cel
