// Each step keeps a linearizable history linearizable, so what is left proves that the whole is
// not.
#include "actors/chaos/observers/data/linearizability.hpp"

#include <algorithm>

namespace troupe::check {
namespace {

using operations = std::vector<operation>;

bool surely_bad(const operations& ops, std::uint64_t max_steps) {
  const auto found = linearizable(ops, max_steps);
  return found.decided && !found.linearizable;
}

/// What was known at `time`: what had started, and the ends until then.
operations known_at(const operations& ops, std::uint64_t time) {
  operations out;
  for (auto op : ops) {
    if (op.end && *op.end > time)
      op.end.reset();
    if (op.start <= time)
      out.push_back(std::move(op));
  }
  return out;
}

bool is_refusal(const operation& op) {
  return op.what == operation::kind::swap && op.end && !op.succeeded;
}

bool may_put(const operation& op) { return op.what != operation::kind::read && !is_refusal(op); }

/// Whether the value of `put` may be what `other` found.
bool may_explain(const operation& put, const operation& other, const operations& ops) {
  if (other.what == operation::kind::read)
    return other.result == put.argument;
  if (other.what == operation::kind::write)
    return false;
  if (other.expected == put.argument)
    return true;
  auto stands_between = [&](const operation& op) {
    return may_put(op) && op.end && put.end && *put.end < op.start && *op.end < other.start;
  };
  return is_refusal(other) && put.start <= *other.end && std::ranges::none_of(ops, stands_between);
}

/// The history with less said at `i`; nothing if others may depend on that operation.
std::optional<operations> weakened(operations ops, std::size_t i) {
  auto& op = ops[i];
  auto depends = [&](const operation& other) { return may_explain(op, other, ops); };
  if (!may_put(op) || std::ranges::none_of(ops, depends))
    ops.erase(ops.begin() + static_cast<std::ptrdiff_t>(i));
  else if (op.what == operation::kind::swap)
    op.what = operation::kind::write;
  else
    return std::nullopt;
  return ops;
}

} // namespace

std::vector<operation> witness(const std::vector<operation>& history, std::uint64_t max_steps) {
  std::vector<std::uint64_t> ends;
  for (const auto& op : history)
    if (op.end)
      ends.push_back(*op.end);
  std::ranges::sort(ends);
  const auto first_bad = std::ranges::partition_point(
    ends, [&](std::uint64_t time) { return !surely_bad(known_at(history, time), max_steps); });
  auto ops = first_bad == ends.end() ? history : known_at(history, *first_bad);
  std::ranges::stable_sort(ops, {}, &operation::start);
  for (bool more = true; more;) {
    more = false;
    for (auto i = ops.size(); i-- > 0;) {
      if (auto less = weakened(ops, i); less && surely_bad(*less, max_steps)) {
        ops = std::move(*less);
        more = true;
      }
    }
  }
  return ops;
}

} // namespace troupe::check
