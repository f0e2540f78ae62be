// Functions of a view that are remembered (docs/adr/0042). The answer depends on the view alone; it
// is computed from the answer for another view of the same store, and the difference of the two.
// Nothing is computed before somebody asks, and nothing is stored. Thread-safe.
//
//   struct bytes {
//     std::size_t sum = 0;
//     void take(const record_ptr& before, const record_ptr& now);
//   };
//   if (auto known = derive(view, "/pods/", "bytes", [] { return bytes{}; }))
//     return known->sum;
#pragma once

#include "config/base/clock.hpp"
#include "store/base/view.hpp"

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <typeinfo>

namespace troupe::store {

/// A prefix with fewer records is scanned instead.
inline constexpr std::uint64_t fewest_for_deriving = 32;
/// Functions of one prefix that are remembered; the least recently used goes first.
inline constexpr std::size_t most_derived = 16;
inline constexpr duration derived_unused_for = 10min; // then it is forgotten

namespace detail {

class derivation {
public:
  derivation() = default;
  derivation(const derivation&) = delete;
  derivation& operator=(const derivation&) = delete;
  virtual ~derivation() = default;
  virtual std::shared_ptr<derivation> copy() const = 0;
  virtual void take(const record_ptr& before, const record_ptr& now) = 0;
};
using derivation_ptr = std::shared_ptr<const derivation>;

template <class State> struct derivation_of final : derivation {
  explicit derivation_of(State s) : state(std::move(s)) {}
  std::shared_ptr<derivation> copy() const override {
    return std::make_shared<derivation_of>(state);
  }
  void take(const record_ptr& before, const record_ptr& now) override { state.take(before, now); }
  State state;
};

derivation_ptr derive(const view& of, std::string_view prefix, std::string name,
                      const std::function<derivation_ptr()>& begin);

} // namespace detail

/// The state that `begin()` has after it took every record of `prefix`. Null when the view is not
/// in memory or the prefix has few records: then the caller scans.
///
/// The state is cheap to copy and owns all it refers to. Its take() gets null for `before` of a new
/// key and for `now` of an erased one, in no order of time; what it throws passes to the caller.
/// States of one type and `name` must compute the same.
template <class Begin, class State = std::invoke_result_t<Begin>>
std::shared_ptr<const State> derive(const view& of, std::string_view prefix, std::string_view name,
                                    const Begin& begin) {
  using held = detail::derivation_of<State>;
  auto found = detail::derive(of, prefix, std::string{name}.append(typeid(State).name()),
                              [&] { return std::make_shared<const held>(begin()); });
  if (!found)
    return nullptr;
  return {found, &static_cast<const held&>(*found).state};
}

/// What is remembered keeps the records of its last view alive. This moves it on to `newest`, or
/// forgets it when it is unused. Call it every few seconds with a monotonic time; true: there is
/// more to do, call it again soon.
bool tidy_derived(const view& newest, duration now);

} // namespace troupe::store
