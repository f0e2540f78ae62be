#include "actors/api/audit/lines.hpp"

#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <vector>

namespace troupe::audit {
namespace {

namespace fs = std::filesystem;

struct own_directory {
  fs::path path;
  own_directory() {
    std::string name = (fs::temp_directory_path() / "troupe-test-XXXXXX").string();
    path = mkdtemp(name.data());
  }
  ~own_directory() { fs::remove_all(path); }
  std::vector<fs::path> files() const {
    return {fs::directory_iterator{path}, fs::directory_iterator{}};
  }
};

TEST_CASE("audit log: every line is in the file once the log is closed, in order") {
  own_directory d;
  auto path = (d.path / "audit.log").string();
  {
    auto log = lines::open({.path = path});
    REQUIRE(log);
    for (int i = 0; i < 1000; ++i)
      CHECK((*log)->say("line " + std::to_string(i)));
  }
  std::ifstream in(path);
  std::string line;
  for (int i = 0; i < 1000; ++i) {
    REQUIRE(std::getline(in, line));
    CHECK(line == "line " + std::to_string(i));
  }
}

TEST_CASE("audit log: what finds no room is dropped and counted, and nobody waits") {
  own_directory d;
  auto log = lines::open({.path = (d.path / "audit.log").string(), .queue_bytes = 10});
  REQUIRE(log);
  CHECK_FALSE((*log)->say(std::string(11, 'x')));
  CHECK((*log)->counts().dropped == 1);
}

TEST_CASE("audit log: a full file is put aside, and only so many stay") {
  own_directory d;
  auto path = (d.path / "audit.log").string();
  for (int round = 0; round < 6; ++round) {
    auto log = lines::open({.path = path, .max_bytes = 100, .max_backups = 2});
    REQUIRE(log);
    (*log)->say(std::string(90, 'x')); // the next one does not fit beside it
  }
  auto all = d.files();
  CHECK(all.size() == 3);
  for (const auto& f : all)
    CHECK(fs::file_size(f) == 91);
}

TEST_CASE("audit log: other files with a similar name stay") {
  own_directory d;
  const std::vector<std::string> others{"audit-0.log", "audit-webhook.log", "audit-2020-01-02.log",
                                        "audit-2020-01-02T03-04-05.old.log"};
  for (const auto& name : others)
    std::ofstream{d.path / name} << "mine";
  for (int round = 0; round < 4; ++round) {
    auto log =
      lines::open({.path = (d.path / "audit.log").string(), .max_bytes = 100, .max_backups = 1});
    REQUIRE(log);
    (*log)->say(std::string(90, 'x'));
  }
  for (const auto& name : others)
    CHECK_MESSAGE(fs::exists(d.path / name), name);
  CHECK(d.files().size() == others.size() + 2);
}

TEST_CASE("audit log: files that are put aside in one millisecond all stay") {
  own_directory d;
  for (int round = 0; round < 100; ++round) {
    auto log =
      lines::open({.path = (d.path / "audit.log").string(), .max_bytes = 100, .max_backups = 0});
    REQUIRE(log);
    (*log)->say(std::string(90, 'x'));
  }
  CHECK(d.files().size() == 100);
}

TEST_CASE("audit log: a file that cannot be opened is said to be so") {
  own_directory d;
  auto log = lines::open({.path = d.path.string()});
  REQUIRE_FALSE(log);
  CHECK(log.error().message.find("open the log") != std::string::npos);
}

} // namespace
} // namespace troupe::audit
