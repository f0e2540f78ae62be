// Precompiled for every target (cmake/module.cmake): what most sources include and seldom changes.
#pragma once

#include "config/base/instances.hpp" // first: it says which templates are compiled elsewhere

#include "config/base/clock.hpp"
#include "config/base/ids.hpp"
#include "config/base/result.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <atomic>
#include <charconv>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <filesystem>
#include <fstream>
#include <functional>
#include <iostream>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <random>
#include <ranges>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <string_view>
#include <thread>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <variant>
#include <vector>
