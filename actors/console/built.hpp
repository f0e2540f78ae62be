// What console/build has made of the application.
#pragma once

#include <span>
#include <string_view>

namespace troupe::console {

struct file {
  std::string_view name;  // "index.html", or "assets/" and a name that changes with the content
  std::string_view type;  // its Content-Type
  std::string_view bytes; // of assets: gzip
};

/// Empty: the program was built without npm.
std::span<const file> built_files();

} // namespace troupe::console
