// quantity('500m')
#include "config/api/quantity.hpp"
#include "config/cel/library/shared.hpp"

namespace troupe::cel {
namespace {

api::quantity amount_of(const value& v) {
  return v.is(kind::integer) ? api::quantity::of(v.integer) : v.as<api::quantity>();
}

value to_quantity(arguments a, evaluation& run) {
  auto read = api::quantity::parse(a[0].text());
  return read ? run.keep(kind::quantity, *read) : run.error(read.error().message);
}

value whole_amount(arguments a, evaluation&) {
  auto amount = amount_of(a[0]);
  // larger amounts were cut to the ends of the range
  auto exact = amount.whole() && amount.units() < INT64_MAX && amount.units() > -INT64_MAX;
  return exact ? of_integer(amount.units()) : of_error("cannot convert value to integer");
}

} // namespace

int order_of_quantities(const value& a, const value& b) {
  return three_way(amount_of(a), amount_of(b));
}

void add_quantities(function_table& to) {
  to.add("quantity", "string -> Quantity", to_quantity, price::read_first);
  to.add("isQuantity", "string -> bool", succeeds<to_quantity>, price::read_first);
  to.add(".asInteger", "Quantity -> int", whole_amount);
  to.add(".isInteger", "Quantity -> bool", succeeds<whole_amount>);
  to.add(".asApproximateFloat", "Quantity -> double", [](arguments a, evaluation&) {
    return of_real(static_cast<double>(static_cast<long double>(amount_of(a[0]).nano()) / 1e9L));
  });
  for (const auto* name : {"sign", ".sign"})
    to.add(name, "Quantity -> int",
           [](arguments a, evaluation&) { return of_integer(three_way(amount_of(a[0]), {})); });
  to.add(".add", "Quantity # -> Quantity; Quantity int", [](arguments a, evaluation& run) {
    return run.keep(kind::quantity, amount_of(a[0]) + amount_of(a[1]));
  });
  to.add(".sub", "Quantity # -> Quantity; Quantity int", [](arguments a, evaluation& run) {
    return run.keep(kind::quantity, amount_of(a[0]) - amount_of(a[1]));
  });
}

} // namespace troupe::cel
