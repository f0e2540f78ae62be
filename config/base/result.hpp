// A value or the reason why there is none; shaped like std::expected so that it can become it.
//
//   result<int> parse(std::string_view text);
//   result<void> use(std::string_view text) {
//     OR_RETURN(auto number, parse(text));
//     return store(number);
//   }
#pragma once

#include "config/base/failure.hpp"
#include "config/base/invariant.hpp"

#include <new>
#include <optional>
#include <type_traits>
#include <utility>
#include <variant>

namespace troupe {

namespace detail {

// Calls instead of inline code: nearly every function passes failures on (docs/adr/0013).
void make_failure(failure* at, failure&& from) noexcept;
void make_failure(failure* at, const failure& from);
void end_failure(failure& why) noexcept;

} // namespace detail

template <class T> class [[nodiscard]] result {
public:
  using value_type = T;

  result(T value) : value_(std::move(value)), good_(true) {}
  result(failure&& why) noexcept { detail::make_failure(&why_, std::move(why)); }
  result(const failure& why) { detail::make_failure(&why_, why); }

  result(result&& other) noexcept : good_(other.good_) {
    if (good_)
      ::new (static_cast<void*>(&value_)) T(std::move(other.value_));
    else
      detail::make_failure(&why_, std::move(other.why_));
  }
  result(const result& other) requires std::is_copy_constructible_v<T> : good_(other.good_) {
    if (good_)
      ::new (static_cast<void*>(&value_)) T(other.value_);
    else
      detail::make_failure(&why_, other.why_);
  }
  result& operator=(result other) noexcept {
    this->~result();
    return *::new (static_cast<void*>(this)) result(std::move(other));
  }
  ~result() {
    if (good_)
      value_.~T();
    else
      detail::end_failure(why_);
  }

  bool has_value() const noexcept { return good_; }
  explicit operator bool() const noexcept { return has_value(); }

  T& operator*() & { return value(); }
  const T& operator*() const& { return value(); }
  T&& operator*() && { return std::move(value()); }
  T* operator->() { return &value(); }
  const T* operator->() const { return &value(); }

  /// Requires has_value().
  T& value() & {
    invariant(has_value(), "the value of a failed result was taken");
    return value_;
  }
  const T& value() const& {
    invariant(has_value(), "the value of a failed result was taken");
    return value_;
  }
  T&& value() && { return std::move(value()); }
  T value_or(T other) const& { return has_value() ? value() : std::move(other); }

  /// Requires !has_value().
  const failure& error() const& {
    invariant(!has_value(), "the failure of a good result was taken");
    return why_;
  }
  failure&& error() && {
    invariant(!has_value(), "the failure of a good result was taken");
    return std::move(why_);
  }

private:
  union { // a std::variant takes the compiler several times as long
    T value_;
    failure why_;
  };
  bool good_ = false;
};

template <> class [[nodiscard]] result<void> {
public:
  using value_type = void;

  result() = default;
  result(failure&& why) noexcept : held_(std::move(why)) {}
  result(const failure& why) : held_(why) {}

  bool has_value() const noexcept { return held_.has_value(); }
  explicit operator bool() const noexcept { return has_value(); }
  void value() const { held_.value(); }
  const failure& error() const& { return held_.error(); }
  failure&& error() && { return std::move(held_).error(); }

private:
  result<std::monostate> held_{std::monostate{}};
};

} // namespace troupe

#define TROUPE_JOIN_(a, b) a##b
#define TROUPE_JOIN(a, b) TROUPE_JOIN_(a, b)
#define TROUPE_OR_RETURN_(tmp, declaration, ...)                                                   \
  auto tmp = (__VA_ARGS__);                                                                        \
  if (!tmp)                                                                                        \
    return std::move(tmp).error();                                                                 \
  declaration = std::move(tmp).value()

/// Declares or assigns the value of a result, or returns its failure from the function.
#define OR_RETURN(declaration, ...)                                                                \
  TROUPE_OR_RETURN_(TROUPE_JOIN(or_return_, __LINE__), declaration, __VA_ARGS__)

/// Returns the failure of a result<void> from the function, if it has one.
#define CHECK_RETURN(...)                                                                          \
  if (auto check_return_result = (__VA_ARGS__); !check_return_result)                              \
  return std::move(check_return_result).error()
