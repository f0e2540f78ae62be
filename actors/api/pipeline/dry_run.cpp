#include "actors/api/pipeline/dry_run.hpp"

#include "config/base/invariant.hpp"

namespace troupe::pipeline {

step as_dry_run(step real) {
  if (auto* parts = std::get_if<several>(&real))
    for (auto& one : parts->each)
      one.options.dry_run = true;
  const auto* dropped = std::get_if<write>(&real);
  if (!dropped)
    return real;
  auto answer = dropped->answer({.what = store::outcome::status::applied}); // with no revision
  invariant(answer.has_value(), "a write that was applied has an answer");
  return finished{.response = std::move(*answer), .from_view = true};
}

} // namespace troupe::pipeline
