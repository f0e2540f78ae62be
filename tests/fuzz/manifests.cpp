// Files of a manifests directory.
#include "actors/manifests/objects.hpp"
#include "tests/fuzz/surfaces.hpp"

namespace troupe::fuzz {

void run_manifests(std::string_view bytes) {
  const auto read = manifests::objects_in(bytes);
  if (!read)
    return;
  for (const auto& one : *read)
    expect(!one.api_version.empty() && !one.kind.empty() && !one.name.empty() && one.line >= 1
             && one.line <= bytes.size(),
           "an object has a kind, a name and a line of its file");
}

} // namespace troupe::fuzz
