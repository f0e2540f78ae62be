// Variables by name, and $(NAME) replaced by them, within an allowance.
#pragma once

#include "actors/kubelet/pod/allowance.hpp"

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace troupe::kubelet {

using variables = std::vector<std::pair<std::string, std::string>>;

/// Variables in the order in which they were first set.
class scope {
public:
  /// Sets or replaces.
  void set(const std::string& name, std::string value);
  /// Null: there is none. Valid until the next `set`.
  const std::string* find(std::string_view name) const;
  const variables& all() const { return all_; }

private:
  variables all_;
  std::map<std::string, std::size_t, std::less<>> places_; // in all_
};

/// What a text is expanded with.
struct expansion {
  const scope& own;
  allowance& room;
  const scope* others = nullptr; // for names that `own` lacks
  bool strict = false;           // a name without a value fails

  /// Replaces $(NAME); $$(NAME) is $(NAME) as text; what is unknown stays as it is. Takes the
  /// result's size from `room` before making it. Fails with `invalid`, naming `what`.
  result<std::string> of(std::string_view text, std::string_view what) const;
};

} // namespace troupe::kubelet
