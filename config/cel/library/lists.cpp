// Functions of lists, and of lists as sets.
#include "config/cel/library/shared.hpp"

namespace troupe::cel {
namespace {

bool same_entry(const schema::type& list, const value& a, const value& b, evaluation& run) {
  if (list.list == schema::list_kind::set || !a.is(kind::object) || !b.is(kind::object))
    return equal(a, b, run);
  return std::ranges::all_of(list.list_keys, [&](std::string_view key) {
    auto of = [&](const value& v) { return look_up(v, of_text(key), run).value_or(value{}); };
    return equal(of(a), of(b), run);
  });
}

/// To a list that its schema calls a set or a map, only what is new is added.
value appended(arguments a, evaluation& run) {
  auto room = run.make<value>(std::size_t{a[0].size} + a[1].size);
  auto end = std::ranges::copy(elements(a[0], run), room.begin()).out;
  const auto* of = a[0].tree_type();
  for (const auto& one : elements(a[1], run)) {
    auto at = end;
    if (of && of->list != schema::list_kind::atomic)
      at = std::find_if(room.begin(), end, [&](auto& v) { return same_entry(*of, v, one, run); });
    end += at == end ? 1 : 0;
    *at = one;
  }
  auto out = of_list({room.begin(), end});
  out.beside = of;
  return out;
}

std::optional<int> counted_order(const value& a, const value& b, evaluation& run) {
  run.work(a.is(kind::timestamp) ? 1 : 1 + std::min(a.size, b.size) / 64);
  return a.what <= kind::timestamp ? order(a, b) : std::nullopt;
}

value is_in_order(arguments a, evaluation& run) {
  auto all = elements(a[0], run);
  for (std::size_t i = 1; i < all.size(); ++i)
    if (auto found = counted_order(all[i - 1], all[i], run); !found || *found > 0)
      return found ? of_bool(false) : no_overload();
  return of_bool(true);
}

template <kind OfNone> value summed(arguments a, evaluation& run) {
  auto all = elements(a[0], run);
  auto what = all.empty() ? OfNone : all[0].what;
  auto out = what == kind::real      ? of_real(0)
             : what == kind::natural ? of_natural(0)
                                     : of_integer(0, what == kind::duration ? what : kind::integer);
  for (const auto& one : all)
    out = one.what == out.what && !out.failed() ? sum_of(out, one) : refusal_of(out);
  return out;
}

template <int Sign> value extreme_element(arguments a, evaluation& run) {
  if (a[0].size == 0)
    return of_error(Sign < 0 ? "min called on empty list" : "max called on empty list");
  return extreme_of(elements(a[0], run), Sign, run);
}

template <bool Last> value index_in_list(arguments a, evaluation& run) {
  for (std::size_t i = 0; i < a[0].size; ++i)
    if (auto at = Last ? a[0].size - 1 - i : i; equal(element(a[0], at, run), a[1], run))
      return of_size(at);
  return of_integer(-1);
}

value sliced(arguments a, evaluation& run) {
  auto from = a[1].integer;
  auto end = a[2].integer;
  if (from < 0 || from > end || end > a[0].size)
    return run.error("cannot slice(" + plain_text(a[1]) + ", " + plain_text(a[2])
                     + "), list is length " + std::to_string(a[0].size));
  return of_list(elements(a[0], run).subspan(from, end - from));
}

void flatten_into(std::vector<value>& out, const value& list, std::int64_t levels,
                  evaluation& run) {
  const evaluation::descent deeper{run};
  run.expect((out.size() + list.size) * sizeof(value));
  for (const auto& one : elements(list, run))
    if (one.is(kind::list) && levels > 0)
      flatten_into(out, one, levels - 1, run);
    else
      out.push_back(one);
}

value flattened(arguments a, evaluation& run) {
  auto levels = a.size() == 2 ? a[1].integer : 1;
  if (levels < 0)
    return of_error("level must be non-negative");
  std::vector<value> out;
  flatten_into(out, a[0], levels, run);
  return run.list(out);
}

value distinct(arguments a, evaluation& run) {
  std::vector<value> out;
  for (const auto& one : elements(a[0], run))
    if (!has_element(out, one, run))
      out.push_back(one);
  return run.list(out);
}

value counted_up(arguments a, evaluation& run) {
  auto count = std::clamp<std::int64_t>(a[0].integer, 0, cost_of_one_call + 1);
  run.charge(count);
  auto out = run.make<value>(count);
  for (std::size_t i = 0; i < out.size(); ++i)
    out[i] = of_size(i);
  return of_list(out);
}

value reversed_list(arguments a, evaluation& run) {
  auto out = run.make<value>(a[0].size);
  std::ranges::reverse_copy(elements(a[0], run), out.begin());
  return of_list(out);
}

value sorted(arguments a, evaluation& run) {
  std::vector<entry> all;
  for (const auto& one : elements(a[0], run))
    all.push_back({one, one});
  return keys_by_values(all, run);
}

/// How many elements of `wanted` are in `list`.
std::size_t count_shared(const value& list, const value& wanted, evaluation& run) {
  auto all = elements(list, run);
  return std::ranges::count_if(elements(wanted, run),
                               [&](const value& v) { return has_element(all, v, run); });
}
value is_superset(arguments a, evaluation& run) {
  return of_bool(count_shared(a[0], a[1], run) == a[1].size);
}
value is_same_set(arguments a, evaluation& run) {
  return of_bool(is_superset(a, run).is_true() && count_shared(a[1], a[0], run) == a[0].size);
}
value intersects(arguments a, evaluation& run) {
  return of_bool(count_shared(a[0], a[1], run) > 0);
}

} // namespace

value extreme_of(std::span<const value> all, int sign, evaluation& run) {
  auto best = all[0];
  for (const auto& one : all.subspan(1)) {
    auto found = counted_order(one, best, run);
    if (!found)
      return no_overload();
    if (*found == sign)
      best = one;
  }
  return best;
}

value keys_by_values(std::span<entry> all, evaluation& run) {
  for (const auto& one : all)
    if (one.mapped.what != all[0].mapped.what || !counted_order(one.mapped, one.mapped, run))
      return of_error("list elements must be comparable and have the same type");
  std::stable_sort(all.begin(), all.end(), [&](const entry& a, const entry& b) {
    return counted_order(a.mapped, b.mapped, run) == -1;
  });
  auto out = run.make<value>(all.size());
  std::ranges::transform(all, out.begin(), &entry::key);
  return of_list(out);
}

void add_lists(function_table& to) {
  const std::string in_order = "; int uint double bool string bytes Duration Timestamp";
  to.add("_+_", "list(T) list(T) -> list(T)", appended, price::one, growth::sum);
  to.add(".isSorted", "list(#) -> bool" + in_order, is_in_order, price::read_each);
  to.add(".min", "list(#) -> #" + in_order, extreme_element<-1>, price::read_each);
  to.add(".max", "list(#) -> #" + in_order, extreme_element<1>, price::read_each);
  to.add(".sort", "list(#) -> list(#)" + in_order, sorted, price::each_own_pair, growth::same);
  to.add(".sum", "list(int) -> int", summed<kind::integer>, price::read_each);
  to.add(".sum", "list(uint) -> uint", summed<kind::natural>, price::read_each);
  to.add(".sum", "list(double) -> double", summed<kind::real>, price::read_each);
  to.add(".sum", "list(Duration) -> Duration", summed<kind::duration>, price::read_each);
  to.add(".indexOf", "list(T) T -> int", index_in_list<false>, price::read_each);
  to.add(".lastIndexOf", "list(T) T -> int", index_in_list<true>, price::read_each);
  to.add(".slice", "list(T) int int -> list(T)", sliced, price::one, growth::sliced);
  to.add(".flatten", "list(list(T)) -> list(T)", flattened, price::each_of_first, growth::same);
  to.add(".flatten", "list(dyn) int -> list(dyn)", flattened, price::each_of_first, growth::same);
  to.add(".distinct", "list(T) -> list(T)", distinct, price::each_own_pair, growth::same);
  to.add(".reverse", "list(T) -> list(T)", reversed_list, price::each_of_first, growth::same);
  to.add("lists.range", "int -> list(int)", counted_up, price::one, growth::counted);
  to.add("sets.contains", "list(T) list(T) -> bool", is_superset, price::each_pair);
  to.add("sets.equivalent", "list(T) list(T) -> bool", is_same_set, price::each_pair);
  to.add("sets.intersects", "list(T) list(T) -> bool", intersects, price::each_pair);
}

} // namespace troupe::cel
