// What to tell somebody whose master is ready to be started.
#pragma once

#include "actors/main/install/parts.hpp"

#include <filesystem>

namespace troupe::program {

/// The command that starts the master in `data_dir`, which is absolute.
inline std::string start_line(const std::string& data_dir) {
  const auto dir = (std::filesystem::path{data_dir} / "").lexically_normal();
  return dir == std::string{install::data_root} + "/master/"
           ? "troupe start"
           : "troupe --data-dir " + data_dir + " master";
}

} // namespace troupe::program
