// Values that may be absent. `.?`, or(), orValue() and optMap() are the evaluator's own.
#include "config/cel/library/shared.hpp"

namespace troupe::cel {
namespace {

bool is_zero(const value& v) {
  if (v.is_number() || v.is(kind::boolean) || v.is(kind::duration))
    return as_real(v) == 0;
  if (v.is(kind::timestamp))
    return order(v, read_timestamp("0001-01-01T00:00:00Z")) == 0;
  return (v.what <= kind::map || v.is(kind::object)) && v.size == 0;
}

value unwrapped(arguments a, evaluation& run) {
  std::vector<value> out;
  for (const auto& one : elements(a[0], run)) {
    if (!one.is(kind::optional))
      return refusal_of(one);
    if (one.held)
      out.push_back(one.as<value>());
  }
  return run.list(out);
}

template <bool Last> value end_of_list(arguments a, evaluation& run) {
  return a[0].size == 0 ? none() : run.some(element(a[0], Last ? a[0].size - 1 : 0, run));
}

} // namespace

void add_optionals(function_table& to) {
  to.add("optional.none", "-> optional_type(T)", [](arguments, evaluation&) { return none(); });
  to.add("optional.of", "T -> optional_type(T)",
         [](arguments a, evaluation& run) { return run.some(a[0]); });
  to.add("optional.ofNonZeroValue", "T -> optional_type(T)",
         [](arguments a, evaluation& run) { return is_zero(a[0]) ? none() : run.some(a[0]); });
  to.add(".hasValue", "optional_type(T) -> bool",
         [](arguments a, evaluation&) { return of_bool(a[0].held != nullptr); });
  to.add(".value", "optional_type(T) -> T", [](arguments a, evaluation&) {
    return a[0].held ? a[0].as<value>() : of_error("optional.none() dereference");
  });
  for (const auto* name : {"optional.unwrap", ".unwrapOpt"})
    to.add(name, "list(optional_type(T)) -> list(T)", unwrapped, price::one, growth::same);
  to.add(".first", "list(T) -> optional_type(T)", end_of_list<false>);
  to.add(".last", "list(T) -> optional_type(T)", end_of_list<true>);
}

} // namespace troupe::cel
