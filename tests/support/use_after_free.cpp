// Reads a record of the store's index after it was freed: the sanitizers must stop this program, or
// their clean runs prove nothing (tests/runner/programs.py).
#include "store/base/index.hpp"

#include <iostream>
#include <memory>
#include <string_view>

int main() {
  using namespace troupe;
  auto index = std::make_unique<store::record_index>();
  index->put(
    store::make_record({.key = "pods/a", .value = "v1", .created = {}, .modified = revision{1}}));
  std::string_view freed = index->find("pods/a")->value;
  index.reset();
  std::cout << freed[1] << std::endl;
  return 0;
}
