// Arithmetic, comparison and membership.
#include "config/cel/library/shared.hpp"

#include <functional>

namespace troupe::cel {
namespace {

/// False: it overflows. `b` is not 0 where it divides.
template <class T> bool compute(char sign, T a, T b, T& out) {
  switch (sign) {
  case '+': return !__builtin_add_overflow(a, b, &out);
  case '-': return !__builtin_sub_overflow(a, b, &out);
  case '*': return !__builtin_mul_overflow(a, b, &out);
  default: break;
  }
  if (std::cmp_equal(a, INT64_MIN) && std::cmp_equal(b, -1))
    return false;
  out = sign == '/' ? a / b : a % b;
  return true;
}

value computed(char sign, value a, const value& b) {
  if (a.is(kind::real))
    return of_real(sign == '+'   ? a.real + b.real
                   : sign == '-' ? a.real - b.real
                   : sign == '*' ? a.real * b.real
                                 : a.real / b.real);
  if ((sign == '/' || sign == '%') && as_real(b) == 0)
    return of_error(sign == '/' ? "division by zero" : "modulus by zero");
  if (a.is(kind::natural))
    return compute(sign, a.natural, b.natural, a.natural) ? a
                                                          : of_error("unsigned integer overflow");
  return compute(sign, a.integer, b.integer, a.integer) ? a : of_error("integer overflow");
}

template <char Sign> value arithmetic(arguments a, evaluation&) {
  return computed(Sign, a[0], a[1]);
}

value negated(arguments a, evaluation&) {
  return a[0].is(kind::real) ? of_real(-a[0].real) : computed('-', of_integer(0, a[0].what), a[0]);
}

value compared(arguments a, evaluation& run) {
  run.work(a[0].is(kind::semver) ? a[0].size : 0);
  auto found = order(a[0], a[1]);
  return found ? of_integer(*found) : of_error("NaN values cannot be ordered");
}

template <class Holds> value ordered(arguments a, evaluation& run) {
  auto found = compared(a, run);
  return found.failed() ? found : of_bool(Holds{}(found.integer, 0));
}

template <bool Wanted> value equality(arguments a, evaluation& run) {
  return of_bool(equal(a[0], a[1], run) == Wanted);
}

value in_list(arguments a, evaluation& run) {
  for (std::size_t i = 0; i < a[1].size; ++i)
    if (equal(a[0], element(a[1], i, run), run))
      return of_bool(true);
  return of_bool(false);
}

void add_order(function_table& to, std::string_view name, operation perform) {
  to.add(name, "int # -> bool; int uint double", perform);
  to.add(name, "uint # -> bool; int uint double", perform);
  to.add(name, "double # -> bool; int uint double", perform);
  to.add(name, "# # -> bool; bool Duration Timestamp", perform);
  to.add(name, "# # -> bool; string bytes", perform, price::read_shorter);
}

} // namespace

value sum_of(const value& a, const value& b) { return computed('+', a, b); }

void add_operators(function_table& to) {
  to.add("_+_", "# # -> #; int uint double Duration", arithmetic<'+'>);
  to.add("_-_", "# # -> #; int uint double Duration", arithmetic<'-'>);
  to.add("_*_", "# # -> #; int uint double", arithmetic<'*'>);
  to.add("_/_", "# # -> #; int uint double", arithmetic<'/'>);
  to.add("_%_", "# # -> #; int uint", arithmetic<'%'>);
  to.add("-_", "# -> #; int double", negated);
  to.add("!_", "bool -> bool", [](arguments a, evaluation&) { return of_bool(!a[0].is_true()); });
  to.add("_==_", "T T -> bool", equality<true>, price::read_shorter);
  to.add("_!=_", "T T -> bool", equality<false>, price::read_shorter);
  add_order(to, "_<_", ordered<std::less<>>);
  add_order(to, "_<=_", ordered<std::less_equal<>>);
  add_order(to, "_>_", ordered<std::greater<>>);
  add_order(to, "_>=_", ordered<std::greater_equal<>>);
  to.add(".isLessThan", "# # -> bool; Quantity Semver", ordered<std::less<>>);
  to.add(".isGreaterThan", "# # -> bool; Quantity Semver", ordered<std::greater<>>);
  to.add(".compareTo", "# # -> int; Quantity Semver", compared);
  to.add("@in", "T list(T) -> bool", in_list, price::each_of_second);
  to.add("@in", "K map(K,V) -> bool", [](arguments a, evaluation& run) {
    return of_bool(look_up(a[1], a[0], run).has_value());
  });
}

} // namespace troupe::cel
