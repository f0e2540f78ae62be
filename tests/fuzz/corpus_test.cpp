// The corpus of every surface, and variations of it, on every run of the tests: what a fuzzer once
// found stays mended.
#include "config/base/random.hpp"
#include "tests/fuzz/surfaces.hpp"
#include "tests/support/source_dir.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <vector>

namespace troupe::fuzz {
namespace {

namespace fs = std::filesystem;
constexpr int variations = 200; // of each file

std::vector<std::string> corpus_of(const surface& s) {
  std::vector<fs::path> paths;
  for (const auto& entry :
       fs::directory_iterator{fs::path{source_dir()} / "tests/fuzz/corpus" / s.name})
    paths.push_back(entry.path());
  std::sort(paths.begin(), paths.end());
  std::vector<std::string> out;
  for (const auto& path : paths) {
    std::ostringstream text;
    text << std::ifstream{path, std::ios::binary}.rdbuf();
    out.push_back(std::move(text).str());
  }
  return out;
}

/// A few bytes changed, taken out, repeated, or another file's end.
std::string vary(std::string text, const std::vector<std::string>& all, random_source& chance) {
  for (auto n = 1 + chance.below(4); n > 0 && !text.empty(); --n) {
    auto at = chance.below(text.size());
    auto length = std::min<std::uint64_t>(1 + chance.below(8), text.size() - at);
    switch (chance.below(5)) {
    case 0: text[at] = static_cast<char>(chance.below(256)); break;
    case 1: text[at] = static_cast<char>(text[at] ^ (1 << chance.below(8))); break;
    case 2: text.erase(at, length); break;
    case 3: text.insert(at, text.substr(at, length)); break;
    default: {
      const auto& other = all[chance.below(all.size())];
      text.replace(at, std::string::npos, other.substr(std::min<std::size_t>(at, other.size())));
    }
    }
  }
  return text;
}

} // namespace

TEST_CASE("fuzz: the corpus and variations of it hold what every surface promises") {
  for (const auto& s : surfaces()) {
    auto all = corpus_of(s);
    REQUIRE_MESSAGE(all.size() >= 3, std::string{s.name});
    random_source chance{7};
    for (const auto& text : all) {
      CAPTURE(std::string{s.name});
      CAPTURE(text);
      REQUIRE_NOTHROW(s.run(text));
      for (int i = 0; i < variations; ++i) {
        auto other = vary(text, all, chance);
        CAPTURE(other);
        REQUIRE_NOTHROW(s.run(other));
      }
    }
  }
}

} // namespace troupe::fuzz
