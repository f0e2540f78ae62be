// The Common Expression Language, with the libraries that Kubernetes gives it.
//
//   OR_RETURN(auto rule, program::compile("self.size() < 5", {.variables = {{"self",
//   type_of(t)}}})); evaluation run; rule.evaluate(my_inputs, run).is_true()
#pragma once

#include "config/base/result.hpp"
#include "config/cel/evaluation.hpp"
#include "config/cel/type.hpp"

namespace troupe::cel {

struct variable {
  std::string name; // may have dots: "variables.replicas"
  type of{};
};

struct declarations {
  std::vector<variable> variables{};
  dialect spoken = dialect::kubernetes;
  bool checked = true;     // false: wrong types and unknown names fail only when they are reached
  bool names_only = false; // of a custom object's metadata, only name and generateName are seen
  bool mutations = false;  // Object{...} and JSONPatch{...} may be written
};

/// Never changed; cheap to copy, and any threads may evaluate it at once.
class program {
public:
  /// Fails with invalid; the message shows where in the source.
  static result<program> compile(std::string_view source, const declarations& known);

  /// What goes wrong is a value of kind error, also when a limit ends it: cost_of_one_call, time
  /// or memory.
  value evaluate(inputs& given, evaluation& run) const;

  const type& gives() const;
  /// At worst, by the sizes that the variables' types allow.
  std::uint64_t estimated_cost() const;
  /// No inputs make it give a value for less. Its parts that name no variable are evaluated in
  /// `run`; once that is out of time or memory, they count as free.
  std::uint64_t least_cost(evaluation& run) const;
  /// Whether it names the variable at that place.
  bool uses(std::size_t place) const;

private:
  struct compiled;
  std::shared_ptr<const compiled> made_;
};

} // namespace troupe::cel
