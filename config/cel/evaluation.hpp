// What expressions run in: their inputs, their memory, and the limits that end them.
#pragma once

#include "config/cel/value.hpp"

#include <memory>
#include <memory_resource>
#include <type_traits>

namespace troupe::cel {

/// Kubernetes' limits, in its units of cost: about one for each operation.
inline constexpr std::uint64_t cost_of_one_call = 1'000'000;
inline constexpr std::uint64_t cost_of_one_object = 10'000'000;

/// Where Kubernetes departs from the language's specification, which of them holds.
enum class dialect : std::uint8_t { kubernetes, specification };

/// What `authorizer.group('apps').resource('deployments').check('get')` asks.
struct access_question {
  std::string_view account_namespace; // with `account`: not the asker, but this ServiceAccount
  std::string_view account;
  std::string_view path; // not empty: about no resource
  std::string_view group;
  std::string_view resource;
  std::string_view subresource;
  std::string_view ns;
  std::string_view name;
  std::string_view field_selector;
  std::string_view label_selector;
  std::string_view verb;
};

struct access_answer {
  bool allowed = false;
  std::string why;
};

class inputs {
public:
  virtual ~inputs() = default;
  /// By its place among the declared variables. May evaluate other programs in `run`.
  virtual value variable(std::size_t place, evaluation& run) = 0;
  virtual access_answer authorize(const access_question&) { return {}; }
};

/// Thrown inside of this folder when a limit is reached; whoever is called from outside catches it.
struct exhausted {
  const char* why;
};

/// Serves any number of programs on one thread; their results live as long as it does.
class evaluation {
public:
  explicit evaluation(dialect spoken = dialect::kubernetes) : spoken_(spoken) {}

  bool as_kubernetes() const { return spoken_ == dialect::kubernetes; }
  /// Of all programs so far.
  std::uint64_t cost() const { return cost_; }
  /// Whether a program was ended by a limit.
  bool ended() const { return ended_; }
  /// Those of the program that runs.
  inputs& given() const { return *given_; }

  void charge(std::uint64_t units) {
    cost_ += units;
    if (cost_ > ceiling_)
      throw exhausted{"operation cancelled: actual cost limit exceeded"};
  }
  /// Counts what Kubernetes' costs overlook, such as the depth of what is compared: a step is one
  /// element or 64 bytes.
  void work(std::uint64_t steps) {
    steps_ += steps;
    if (steps_ > most_steps)
      throw exhausted{"operation cancelled: the expression takes too long"};
  }
  /// Ends the program unless `bytes` more are within its memory.
  void expect(std::uint64_t bytes) const {
    if (bytes > most_bytes - bytes_)
      throw exhausted{"operation cancelled: the expression needs more than 128 MiB"};
  }

  template <class T> std::span<T> make(std::size_t count) {
    static_assert(std::is_trivially_destructible_v<T>);
    if (count == 0)
      return {};
    expect(count);
    expect(count * sizeof(T));
    bytes_ += count * sizeof(T);
    auto* first = static_cast<T*>(memory_.allocate(count * sizeof(T), alignof(T)));
    std::uninitialized_value_construct_n(first, count);
    return {first, count};
  }
  /// These copy what they are given.
  template <class T> value keep(kind what, const T& payload) {
    return pointing(what, &(make<T>(1)[0] = payload));
  }
  value some(const value& v) { return v.failed() ? v : keep(kind::optional, v); }
  value text(std::string_view characters, kind what = kind::string);
  value error(std::string_view message) { return text(message, kind::error); }
  value list(std::span<const value> all);

  /// While it lives, the stack is `levels` deeper.
  class descent {
  public:
    explicit descent(evaluation& run, std::size_t levels = 1) : run_(run), levels_(levels) {
      if (run.depth_ + levels > deepest)
        throw exhausted{"operation cancelled: nested too deeply"};
      run.depth_ += levels;
    }
    descent(const descent&) = delete;
    descent& operator=(const descent&) = delete;
    ~descent() { run_.depth_ -= levels_; }

  private:
    evaluation& run_;
    std::size_t levels_;
  };

private:
  friend class program;
  static constexpr std::uint64_t most_steps = 30'000'000;
  static constexpr std::uint64_t most_bytes = 128U << 20U;
  static constexpr std::size_t deepest = 1000;

  std::pmr::monotonic_buffer_resource memory_{256};
  dialect spoken_;
  bool ended_ = false;
  inputs* given_ = nullptr;
  std::uint64_t cost_ = 0;
  std::uint64_t ceiling_ = cost_of_one_call;
  std::uint64_t steps_ = 0;
  std::uint64_t bytes_ = 0;
  std::size_t depth_ = 0;
};

} // namespace troupe::cel
