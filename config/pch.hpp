// Precompiled for every target outside of actors/ (cmake/module.cmake):
// what nearly every source includes and none of us changes.
#pragma once

#include "config/base/instances.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>
