// math.*
#include "config/cel/library/shared.hpp"

#include <cmath>
#include <functional>

namespace troupe::cel {
namespace {

template <int Sign> value extreme_number(arguments a, evaluation& run) {
  auto all = a[0].is(kind::list) ? elements(a[0], run) : a;
  if (all.empty() || !all[0].is_number())
    return of_error("math.greatest() and math.least() need at least one number");
  return extreme_of(all, Sign, run);
}

std::uint64_t bits_of(const value& v) { return v.is(kind::natural) ? v.natural : v.integer; }
value with_bits(const value& like, std::uint64_t bits) {
  return like.is(kind::natural) ? of_natural(bits) : of_integer(static_cast<std::int64_t>(bits));
}

template <class Combine> value bitwise(arguments a, evaluation&) {
  return with_bits(a[0], Combine{}(bits_of(a[0]), bits_of(a[1])));
}

template <bool Left> value shifted(arguments a, evaluation&) {
  auto by = a[1].integer;
  if (by < 0)
    return of_error("negative offset of a shift");
  return with_bits(a[0], by > 63 ? 0 : Left ? bits_of(a[0]) << by : bits_of(a[0]) >> by);
}

value absolute(arguments a, evaluation&) {
  if (!a[0].is(kind::integer))
    return a[0].is(kind::real) ? of_real(std::abs(a[0].real)) : a[0];
  return a[0].integer == INT64_MIN ? of_error("integer overflow")
                                   : of_integer(std::abs(a[0].integer));
}

value sign_of(arguments a, evaluation&) {
  auto sign = three_way(as_real(a[0]), 0.0);
  if (a[0].is(kind::real))
    return std::isnan(a[0].real) ? a[0] : of_real(sign);
  return with_bits(a[0], sign);
}

template <double (*Function)(double)> value on_real(arguments a, evaluation&) {
  return of_real(Function(as_real(a[0])));
}

} // namespace

void add_math(function_table& to) {
  for (const auto* form : {"# -> #; int uint double", "list(#) -> #; int uint double"}) {
    to.add("math.greatest", form, extreme_number<1>, price::each_of_first);
    to.add("math.least", form, extreme_number<-1>, price::each_of_first);
  }
  to.add("math.ceil", "double -> double", on_real<std::ceil>);
  to.add("math.floor", "double -> double", on_real<std::floor>);
  to.add("math.round", "double -> double", on_real<std::round>);
  to.add("math.trunc", "double -> double", on_real<std::trunc>);
  to.add("math.sqrt", "# -> double; int uint double", on_real<std::sqrt>);
  to.add("math.abs", "# -> #; int uint double", absolute);
  to.add("math.sign", "# -> #; int uint double", sign_of);
  to.add("math.isNaN", "double -> bool",
         [](arguments a, evaluation&) { return of_bool(std::isnan(a[0].real)); });
  to.add("math.isInf", "double -> bool",
         [](arguments a, evaluation&) { return of_bool(std::isinf(a[0].real)); });
  to.add("math.isFinite", "double -> bool",
         [](arguments a, evaluation&) { return of_bool(std::isfinite(a[0].real)); });
  to.add("math.bitAnd", "# # -> #; int uint", bitwise<std::bit_and<>>);
  to.add("math.bitOr", "# # -> #; int uint", bitwise<std::bit_or<>>);
  to.add("math.bitXor", "# # -> #; int uint", bitwise<std::bit_xor<>>);
  to.add("math.bitNot", "# -> #; int uint",
         [](arguments a, evaluation&) { return with_bits(a[0], ~bits_of(a[0])); });
  to.add("math.bitShiftLeft", "# int -> #; int uint", shifted<true>);
  to.add("math.bitShiftRight", "# int -> #; int uint", shifted<false>);
}

} // namespace troupe::cel
