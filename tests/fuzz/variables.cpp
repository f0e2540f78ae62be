// Files of variables that containers write.
#include "actors/kubelet/pod/env_file.hpp"
#include "tests/fuzz/surfaces.hpp"

namespace troupe::fuzz {

void run_variables(std::string_view bytes) {
  auto value = kubelet::value_in_file(bytes, "A");
  if (!value || value->find('\'') != std::string::npos)
    return;
  auto again = kubelet::value_in_file("A='" + *value + "'", "A");
  expect(again && *again == *value, "a value in quotes is read as it was written");
}

} // namespace troupe::fuzz
