// How many cores a process may use, and the threads that follow from it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace troupe::program {

/// The lowest CPU limit of this process's control group (v1 or v2) and of those above it, in cores,
/// rounded up. Nothing: there is none, or it cannot be read. `root`: where /proc and /sys are.
std::optional<std::uint32_t> cpu_limit(const std::string& root = {});

/// Those that it may run on, within that limit; at least 1.
std::uint32_t usable_cores();

/// `given`: the setting actorThreads. Its default, 2, grows to one thread a core, at most 16.
std::uint32_t actor_threads_for(std::uint32_t given, std::uint32_t cores);
/// `given`: the setting ioThreads. Its default, 2, grows to one thread for two cores, at most 8.
std::uint32_t io_threads_for(std::uint32_t given, std::uint32_t cores);

} // namespace troupe::program
