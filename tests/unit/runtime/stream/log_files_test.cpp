#include "runtime/stream/log_files.hpp"
#include "runtime/stream/log_watch.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>

namespace {

using namespace troupe;
using namespace troupe::stream;
namespace fs = std::filesystem;

/// A node's logs: /default_p_u1/a/...
struct logs {
  fs::path root;
  fs::path a;
  logs() {
    auto pattern = (fs::temp_directory_path() / "log-files-XXXXXX").string();
    root = mkdtemp(pattern.data());
    a = root / "default_p_u1" / "a";
    fs::create_directories(a);
  }
  ~logs() { fs::remove_all(root); }
  void write(const std::string& name, std::size_t size) const {
    std::ofstream(a / name) << std::string(size, 'x');
  }
  std::set<std::string> names() const {
    std::set<std::string> out;
    for (const auto& entry : fs::directory_iterator(a))
      out.insert(entry.path().filename());
    return out;
  }
};

const std::vector<writer> running = {{"c1", "u1", "a"}};

} // namespace

TEST_CASE("log files: a running container whose log was deleted is to open a new one") {
  const logs l;
  CHECK(rotate_logs(l.root, {{"c1", "u1", "a"}, {"c2", "u2", "gone"}}, {})
        == std::vector<rotated_log>{{"c1", {}, {}}, {"c2", {}, {}}});
}

TEST_CASE("log watch: a pod is named when its log has changed, and is too long or missing") {
  const logs l;
  const std::set<std::string> named{"u1"};
  l.write("0.log", 200);
  auto look = watch_logs(l.root, 100);
  CHECK(look() == named);
  CHECK(look().empty());
  l.write("1.log", 100);
  CHECK(look().empty());
  std::ofstream open{l.a / "1.log", std::ios::app};
  for (int i = 0; i < 3; ++i) {
    open << 'x' << std::flush;
    CHECK(look() == named);
  }
  fs::rename(l.a / "1.log", l.a / "1.log.20260101-000000");
  CHECK(look() == named);
  l.write("1.log", 1);
  CHECK(look().empty());
  fs::remove_all(l.a.parent_path());
  CHECK(look() == named);
  CHECK(look().empty());
}

TEST_CASE("log watch: it names a pod whose logs came and went between two looks") {
  const logs l;
  l.write("0.log", 1);
  auto look = watch_logs(l.root, 100);
  CHECK(look().empty());
  for (const auto* gone : {"default_p_whole", "default_p_inner/a"}) {
    fs::create_directories(l.root / gone / "a");
    fs::remove_all(l.root / gone);
  }
  CHECK(look() == std::set<std::string>{"inner", "whole"});
  fs::rename(l.root, l.root.string() + ".moved");
  CHECK(look().contains("u1"));
  fs::rename(l.root.string() + ".moved", l.root);
}

TEST_CASE("log watch: it finds new pods, also below a root that is new, and after lost events") {
  const logs l;
  fs::remove_all(l.root);
  auto look = watch_logs(l.root, 100);
  CHECK(look().empty());
  std::vector<std::ofstream> open; // they keep deleted directories alive
  auto add = [&](const std::string& uid) {
    auto directory = l.root / ("default_p_" + uid) / "a";
    fs::create_directories(directory);
    open.emplace_back(directory / "0.log") << std::string(200, 'x') << std::flush;
    return look().contains(uid);
  };
  CHECK(add("first"));
  CHECK(add("second"));
  fs::remove_all(l.root);
  CHECK(add("third"));
  int queued = 0;
  std::ifstream{"/proc/sys/fs/inotify/max_queued_events"} >> queued;
  std::ofstream{l.root / "0"} << "";
  for (int i = 0; i < std::min(queued, 20'000) + 1; ++i)
    fs::rename(l.root / std::to_string(i % 2), l.root / std::to_string(1 - i % 2));
  CHECK(add("fourth"));
  CHECK(look().empty());
}

TEST_CASE("log files: only what a running container writes is renamed away") {
  logs l;
  l.write("0.log", 200);
  l.write("1.log", 200);
  CHECK(rotate_logs(l.root, {}, {.bytes = 100}).empty());
  CHECK(rotate_logs(l.root, running, {.bytes = 300}).empty());
  CHECK(l.names() == std::set<std::string>{"0.log", "1.log"});
  auto done = rotate_logs(l.root, running, {.bytes = 100});
  REQUIRE(done.size() == 1);
  CHECK(done[0].container_id == "c1");
  CHECK(done[0].path == l.a / "1.log");
  CHECK(l.names().contains("0.log"));
  CHECK_FALSE(l.names().contains("1.log"));
  // As long as there is no new file, the runtime is to be told again.
  CHECK(rotate_logs(l.root, running, {.bytes = 100})
        == std::vector<rotated_log>{{"c1", l.a / "1.log", {}}});
  restore_log(done[0]);
  CHECK(l.names() == std::set<std::string>{"0.log", "1.log"});
  restore_log(done[0]); // nothing happens
  CHECK(l.names() == std::set<std::string>{"0.log", "1.log"});
}

TEST_CASE("log files: so many are kept of a run, and none of a removed container") {
  logs l;
  for (const auto* name : {"2.log", "2.log.20260101-000000", "2.log.20260102-000000",
                           "2.log.20260103-000000", "1.log", "1.log.20260101-000000", "12.log.x"})
    l.write(name, 200);
  fs::remove(l.a / "12.log.x");
  CHECK(rotate_logs(l.root, running, {.bytes = 100, .files = 3}).size() == 1);
  CHECK(l.names().size() == 4); // two of run 2, two of run 1
  CHECK(l.names().contains("2.log.20260103-000000"));
  remove_log(l.root, l.a / "1.log", "none");
  CHECK(l.names().size() == 2);
  remove_log(l.root, l.a / "2.log", "none");
  CHECK(l.names().empty());
}

TEST_CASE("log files: a container's last words are its message, else the end of its log") {
  logs l;
  auto message = (l.a / "message").string();
  auto log = (l.a / "0.log").string();
  std::ostringstream text;
  for (int i = 0; i < 500; ++i)
    text << "2026-11-22T16:41:34Z stderr F line " << i << "\n";
  std::ofstream(log) << text.str();
  CHECK(last_words(message, {}).empty());
  std::ofstream(message) << "";
  CHECK(last_words(message, {}).empty());
  auto end = last_words(message, log);
  CHECK(end.starts_with("line 420\n"));
  CHECK(end.ends_with("line 499\n"));
  std::ofstream(log, std::ios::app)
    << "2026-11-22T16:41:34Z stdout F " << std::string(3000, 'y') << "\n";
  CHECK(last_words(message, log).size() == 2048);
  std::ofstream(message) << std::string(5000, 'x') << "OUT";
  CHECK(last_words(message, log).size() == 4096);
  CHECK(last_words(message, log).ends_with("xOUT"));
}

TEST_CASE("log files: collectors find a container's log by its name") {
  logs l;
  auto pods = l.root / "pods";
  auto log = pods / "default_p_u1" / "a" / "0.log";
  fs::create_directories(log.parent_path());
  std::ofstream(log) << "said";
  link_log(pods, log, "p_default_a-c1.log");
  std::string text;
  std::ifstream(l.root / "containers" / "p_default_a-c1.log") >> text;
  CHECK(text == "said");
  remove_log(pods, log, "p_default_a-c1.log");
  CHECK(fs::is_empty(l.root / "containers"));
  CHECK_FALSE(fs::exists(log));
}
