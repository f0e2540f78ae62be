// The trace as one, from the ring to the files and back.
#include "actors/kernel/trace/trace_ring.hpp"
#include "actors/trace/archive.hpp"
#include "actors/trace/writer.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <unistd.h>

using namespace troupe;
using namespace troupe::traces;
using kernel::trace::path_id;
using kernel::trace::record;
using kernel::trace::recorder;
namespace fs = std::filesystem;

namespace {

struct place {
  place() : path(fs::temp_directory_path() / ("archive-" + std::to_string(getpid()))) {
    fs::remove_all(path);
  }
  place(const place&) = delete;
  place& operator=(const place&) = delete;
  ~place() { fs::remove_all(path); }
  archive_options files() const { return {.dir = path, .with = {.leave_free = 0}}; }
  fs::path path;
};

/// Each is caused by the one before.
void say(recorder& to, std::uint64_t first, std::uint64_t last, path_id by = 0) {
  auto now = std::chrono::system_clock::now().time_since_epoch().count();
  for (auto n = first; n <= last; ++n) {
    record r{.id = cause_id{n}, .cause = cause_id{n - 1}, .sender = by, .receiver = by};
    r.enqueued = r.started = r.ended = now + static_cast<std::int64_t>(n) * 1000;
    r.name_object("pods/default/web-" + std::to_string(n));
    to.inside().write(r);
  }
}

} // namespace

TEST_CASE("archive: what the ring has forgotten is found, also by the next process") {
  place p;
  {
    recorder of{"m", 1, 128 * 1024};
    archive a{of, p.files()};
    for (std::uint64_t n = 1; n <= 20'000; n += 500) {
      say(of, n, n + 499);
      CHECK(a.search({.ids = {cause_id{n}}}).events.size() == 1); // all that was said is written
    }
    CHECK(a.search({.object = "pod/web-3"}).events.size() == 1);
    CHECK(a.status().lost == 0);
  }
  recorder next{"m", 2, 128 * 1024};
  archive a{next, p.files()};
  auto back = a.search({.ids = {cause_id{5'000}}}, chain::causes);
  CHECK(back.events.size() == 5'000);
  CHECK(back.events.front().id == cause_id{1});
  CHECK_FALSE(back.more);
  CHECK(a.search({.ids = {cause_id{19'990}}}, chain::effects).events.size() == 11);
  CHECK(a.search({.ids = {cause_id{20'000}}}, chain::causes).more); // too long
  CHECK(back.since);
}

TEST_CASE("archive: with too little room the ring still answers, and nothing is written") {
  place p;
  recorder of{"m", 1, 128 * 1024};
  auto without_room = p.files();
  without_room.with.leave_free = std::uint64_t{1} << 60;
  archive a{of, without_room};
  say(of, 1, 10);
  CHECK(a.search({.object = "pod/web-3"}).events.size() == 1);
  CHECK(a.status().why_not.find("the disk has") == 0);
  CHECK(a.status().bytes == 0);
}

TEST_CASE("archive: without files it knows the ring") {
  recorder of{"m", 1, 128 * 1024};
  archive a{of, {}};
  say(of, 1, 10);
  CHECK(a.search({.ids = {cause_id{5}}}, chain::causes).events.size() == 5);
}

TEST_CASE("archive: what was overwritten before it was written is counted") {
  place p;
  recorder of{"m", 1, 128 * 64};
  say(of, 1, 1000);
  archive a{of, p.files()};
  auto all = a.search({});
  CHECK(all.events.size() == 64);
  CHECK(a.status().lost == 936);
}

TEST_CASE("archive: of a timer that sets itself the last rounds are in the chain") {
  place p;
  recorder of{"m", 1, 128 * 4096};
  archive a{of, p.files()};
  auto watcher = of.inside().enter("node-watcher");
  say(of, 1, 1000, watcher);
  record r{.id = cause_id{1001}, .cause = cause_id{1000}, .sender = watcher};
  r.enqueued = (std::chrono::system_clock::now() + 1min).time_since_epoch().count();
  r.name_object("pods/default/late");
  of.inside().write(r);
  auto found = a.search({.object = "pod/late"}, chain::causes);
  REQUIRE(found.events.size() == 10);
  CHECK(found.events.front().causes.empty());
  CHECK_FALSE(found.more);
}

TEST_CASE("writer: each second is on disk; a busy one as a block, with the quiet ones before it") {
  place p;
  recorder of{"m", 1, 128 * 4096};
  writer to{of.inside(), p.path, p.files().with};
  instant now = std::chrono::system_clock::now();
  std::uint64_t said = 0;
  struct second {
    std::uint64_t messages = 0;
    std::size_t blocks = 0; // after it
  };
  for (auto row : {second{10, 1}, {10, 2}, {600, 1}, {600, 2}, {10, 3}}) {
    say(of, said + 1, said + row.messages);
    said += row.messages;
    to.write(now += 1s);
    library there{p.path};
    CHECK(there.blocks() == row.blocks);
    CHECK(there.search({.limit = 2000}).events.size() == said);
  }
}
