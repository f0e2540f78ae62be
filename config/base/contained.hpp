// An exception costs the one request or object that caused it, not the actor that serves everybody.
//
//   auto read = contained([&] { level = read_level(tree); }, [&] { return "reading " + key; });
#pragma once

#include "config/base/printable.hpp"
#include "config/base/result.hpp"

#include <exception>
#include <iostream>
#include <string>
#include <string_view>

namespace troupe {

/// Runs `work`. If it throws, writes one line to standard error and fails with internal; both begin
/// with the text that `name()` returns. `work` must leave shared state whole when it throws.
template <class Work, class Name> result<void> contained(const Work& work, const Name& name) {
  try {
    work();
    return {};
  } catch (const std::exception& thrown) {
    auto text = printable_line(name() + " failed: " + thrown.what()); // clients choose names
    std::cerr << "troupe: " + text + "\n";
    return failure{.reason = reason::internal, .message = std::move(text)};
  }
}

/// The same for work on the stored object at `key`. False: it threw, and the caller goes on as if
/// the object were not there.
template <class Work> bool digested(std::string_view key, const Work& work) {
  return contained(work, [&] { return "ignoring " + std::string{key} + ": reading it"; })
    .has_value();
}

} // namespace troupe
