// The entry point of every doctest program.
#define DOCTEST_CONFIG_IMPLEMENT_WITH_MAIN
#include <doctest/doctest.h>

#include "tests/support/source_dir.hpp"

std::string troupe::source_dir() { return TROUPE_SOURCE_DIR; }
