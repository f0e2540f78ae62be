// cases FILE...: ends with 0 if all pass, 1 if some fail, 2 if a file cannot be read.
#include "tests/unit/config/cel/case_files.hpp"

#include <iostream>

int main(int count, char** words) {
  if (count < 2) {
    std::cerr << "usage: cases FILE...\n";
    return 2;
  }
  std::size_t passed = 0;
  std::size_t failed = 0;
  for (int i = 1; i < count; ++i) {
    auto tally = troupe::cel::run_case_file(words[i]);
    if (!tally) {
      std::cerr << "cases: " << tally.error().message << '\n';
      return 2;
    }
    for (const auto& line : tally->failed)
      std::cout << words[i] << ": " << line << '\n';
    passed += tally->passed;
    failed += tally->failed.size();
  }
  std::cout << passed << " passed, " << failed << " failed\n";
  return failed == 0 ? 0 : 1;
}
