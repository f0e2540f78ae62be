#include "actors/chaos/observers/data/registers.hpp"

#include "actors/chaos/model/span.hpp"

#include <algorithm>

namespace troupe::chaos::data {
namespace {

duration time_of(std::uint64_t nanoseconds) {
  return duration{static_cast<duration::rep>(nanoseconds)};
}

std::string deed_of(const check::operation& op) {
  auto value = [](check::version v) { return v == 0 ? "nothing" : std::to_string(v); };
  if (op.what == check::operation::kind::read)
    return "a read found " + value(op.result);
  const auto what = op.what == check::operation::kind::write
                      ? "a write of " + value(op.argument)
                      : "a swap of " + value(op.expected) + " for " + value(op.argument);
  return what + (!op.end ? " had no answer" : op.succeeded ? " was done" : " was refused");
}

std::string disorder_text(const std::string& name, const std::vector<check::operation>& ops) {
  constexpr std::size_t most = 8;
  const auto left_out = ops.size() - std::min(ops.size(), most);
  auto out = "No order explains these operations on the ConfigMap " + name + ": ";
  if (left_out > 0)
    out += std::to_string(left_out) + " earlier ones; ";
  for (const auto& op : std::span{ops}.subspan(left_out))
    out += deed_of(op) + " (" + (op.client.empty() ? "" : "at " + op.client + ", ")
           + span_text(time_of(op.start)) + (op.end ? " to " + span_text(time_of(*op.end)) : "")
           + (&op == &ops.back() ? ")." : "); ");
  return out;
}

} // namespace

registers::registers(std::size_t places, std::uint64_t max_steps)
    : in_use_(places), max_steps_(max_steps) {}

item registers::begin(std::size_t place, duration now) {
  auto& name = in_use_.at(place);
  if (name.empty()) {
    name = "register-" + std::to_string(++names_);
    keys_.emplace(name, key{.seen = {.name = name}, .since = now});
  }
  auto& k = keys_.at(name);
  ++k.under_way;
  k.spent = k.history.size() + k.under_way >= most_operations || k.unknown >= most_unknown
            || now - k.since >= longest_use;
  if (k.spent)
    name.clear();
  return k.seen;
}

std::optional<registers::retired> registers::end(const std::string& name,
                                                 std::optional<check::operation> op,
                                                 const std::optional<item>& found) {
  auto& k = keys_.at(name);
  if (found)
    k.seen = *found;
  if (op) {
    k.unknown += op->end ? 0 : 1;
    k.history.push_back(std::move(*op));
  }
  if (--k.under_way > 0 || !k.spent)
    return std::nullopt;
  auto out = judge(k);
  keys_.erase(out.name);
  return out;
}

std::vector<registers::retired> registers::close() {
  std::vector<retired> out;
  out.reserve(keys_.size());
  for (const auto& [name, k] : keys_)
    out.push_back(judge(k));
  keys_.clear();
  std::ranges::fill(in_use_, std::string{});
  return out;
}

registers::retired registers::judge(const key& k) {
  retired out{.name = k.seen.name};
  const auto found = check::linearizable(k.history, max_steps_);
  if (!found.decided) {
    ++counted_.undecided;
  } else if (found.linearizable) {
    counted_.keys += k.history.empty() ? 0 : 1;
    counted_.operations += k.history.size();
    counted_.unknown += k.unknown;
  } else {
    const auto few = check::witness(k.history, max_steps_ / 10);
    out.wrong = breach{disorder_text(out.name, few), out.name};
    for (const auto& op : few)
      out.at = std::max(out.at, time_of(op.end.value_or(op.start)));
  }
  return out;
}

} // namespace troupe::chaos::data
