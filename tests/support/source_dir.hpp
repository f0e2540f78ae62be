#pragma once

#include <string>

namespace troupe {

/// The root of the checkout, without a slash at its end. Only main.cpp is compiled with it, so
/// that other checkouts find the tests in the compiler cache.
std::string source_dir();

} // namespace troupe
