#include "config/cel/value.hpp"

#include "config/cel/evaluation.hpp"
#include "config/cel/library/shared.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

namespace troupe::cel {
namespace {

// clang-format off
constexpr auto kind_names = std::to_array<std::string_view>({
  "null_type", "bool", "int", "uint", "double", "string", "bytes", "list", "map",
  "google.protobuf.Duration", "google.protobuf.Timestamp", "type", "optional_type",
  "kubernetes.Quantity", "kubernetes.URL", "net.IP", "net.CIDR", "kubernetes.Semver",
  "kubernetes.NamedFormat", "kubernetes.authorization.Authorizer",
  "kubernetes.authorization.PathCheck", "kubernetes.authorization.GroupCheck",
  "kubernetes.authorization.ResourceCheck", "kubernetes.authorization.Decision",
  "object", "error", "dyn", "dyn", "T"});
// clang-format on
static_assert(kind_names.size() == static_cast<std::size_t>(kind::parameter) + 1);

template <class A, class B> int order_of_whole(A a, B b) {
  return std::cmp_less(a, b) ? -1 : std::cmp_less(b, a) ? 1 : 0;
}

std::optional<int> order_of_numbers(const value& a, const value& b) {
  if (a.is(kind::real) || b.is(kind::real)) {
    auto x = as_real(a);
    auto y = as_real(b);
    return std::isunordered(x, y) ? std::nullopt : std::optional{three_way(x, y)};
  }
  auto against_b = [&](auto x) {
    return b.is(kind::integer) ? order_of_whole(x, b.integer) : order_of_whole(x, b.natural);
  };
  return a.is(kind::integer) ? against_b(a.integer) : against_b(a.natural);
}

bool key_before(const value& a, const value& b) {
  auto found = order(a, b);
  return found ? *found < 0 : a.what < b.what;
}

bool equal_lists(const value& a, const value& b, evaluation& run) {
  std::size_t same = 0;
  while (same < a.size && equal(element(a, same, run), element(b, same, run), run))
    ++same;
  if (same == a.size || !a.tree_type() || a.tree_type()->list == schema::list_kind::atomic)
    return same == a.size;
  auto others = elements(b, run).subspan(same);
  return std::ranges::all_of(elements(a, run).subspan(same),
                             [&](const value& v) { return has_element(others, v, run); });
}

bool equal_maps(const value& a, const value& b, evaluation& run) {
  auto has = [&](const value& key, const value& mapped) {
    auto other = look_up(b, key, run);
    return other && equal(mapped, *other, run);
  };
  if (!a.in_tree)
    return std::ranges::all_of(entries(a, run), [&](auto& e) { return has(e.key, e.mapped); });
  for (const auto& member : a.as<json>().get_ref<const json::object_t&>()) {
    auto key = of_text(member.first);
    auto own = look_up(a, key, run);
    if (own ? !has(key, *own) : !b.in_tree || b.as<json>().value(member.first, json(0)) != nullptr)
      return false;
  }
  return true;
}

} // namespace

std::string_view name_of(kind what) { return kind_names[static_cast<std::size_t>(what)]; }

std::optional<kind> kind_named(std::string_view name) {
  auto found = static_cast<kind>(std::ranges::find(kind_names, name) - kind_names.begin());
  return found < kind::object ? std::optional{found} : std::nullopt;
}

value evaluation::text(std::string_view characters, kind what) {
  auto kept = make<char>(characters.size());
  std::ranges::copy(characters, kept.begin());
  return kept.empty() ? of_text("", what) : pointing(what, kept.data(), kept.size());
}

value evaluation::list(std::span<const value> all) {
  auto kept = make<value>(all.size());
  std::ranges::copy(all, kept.begin());
  return of_list(kept);
}

double as_real(const value& number) {
  return number.is(kind::real)      ? number.real
         : number.is(kind::natural) ? static_cast<double>(number.natural)
                                    : static_cast<double>(number.integer);
}

value of_map(std::span<entry> all, evaluation& run, bool last_wins) {
  for (const auto& e : all)
    if (!e.key.is(kind::string) && !e.key.is(kind::boolean) && !e.key.is(kind::integer)
        && !e.key.is(kind::natural))
      return run.error("unsupported key type: " + std::string{name_of(e.key.what)});
  std::stable_sort(all.begin(), all.end(), [&](const entry& a, const entry& b) {
    run.work(1 + a.key.size / 64);
    return key_before(a.key, b.key);
  });
  std::size_t count = 0;
  for (const auto& one : all) {
    if (count == 0 || key_before(all[count - 1].key, one.key))
      ++count;
    else if (!last_wins)
      return run.error("insert failed: key " + plain_text(one.key) + " already exists");
    all[count - 1] = one;
  }
  return pointing(kind::map, all.data(), count);
}

std::optional<value> look_up(const value& map, const value& key, evaluation& run) {
  run.work(key.size / 64);
  if (map.in_tree)
    return key.is(kind::string) ? member_of_tree(map, key.text(), run) : std::nullopt;
  auto all = entries(map, run);
  auto at = std::ranges::lower_bound(all, key, key_before, &entry::key);
  return at != all.end() && order(at->key, key) == 0 ? std::optional{at->mapped} : std::nullopt;
}

std::optional<int> order(const value& a, const value& b) {
  if (a.is_number() && b.is_number())
    return order_of_numbers(a, b);
  if (a.what != b.what)
    return std::nullopt;
  switch (a.what) {
  case kind::boolean:
  case kind::duration:
  case kind::timestamp: return three_way(std::pair{a.integer, a.size}, {b.integer, b.size});
  case kind::string:
  case kind::bytes: return three_way(a.text().compare(b.text()), 0);
  case kind::quantity: return order_of_quantities(a, b);
  case kind::semver: return order_of_versions(a, b);
  default: return std::nullopt;
  }
}

bool equal(const value& a, const value& b, evaluation& run) {
  run.work(1);
  if (a.what != b.what && !(a.has_keys() && b.has_keys()))
    return order(a, b) == 0;
  switch (a.what) {
  case kind::null: return true;
  case kind::string:
  case kind::bytes:
  case kind::type:
  case kind::url:
  case kind::ip:
  case kind::cidr: run.work(std::min(a.size, b.size) / 64); return a.text() == b.text();
  case kind::semver: run.work(a.size); return order(a, b) == 0;
  case kind::format: return a.held == b.held;
  case kind::optional:
  case kind::list:
  case kind::map:
  case kind::object: break;
  default: return order(a, b) == 0;
  }
  const evaluation::descent deeper{run};
  if (a.is(kind::optional))
    return a.held && b.held ? equal(a.as<value>(), b.as<value>(), run) : a.held == b.held;
  return a.size == b.size && (a.is(kind::list) ? equal_lists(a, b, run) : equal_maps(a, b, run));
}

bool has_element(std::span<const value> all, const value& wanted, evaluation& run) {
  return std::ranges::any_of(all, [&](const value& v) { return equal(wanted, v, run); });
}

} // namespace troupe::cel
