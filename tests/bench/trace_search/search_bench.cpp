// How long a search takes over three days of invented messages that fill `traceSize`, in the
// smallest blocks.
//   bench_trace_search [MEBIBYTES]
#include "actors/trace/builder.hpp"
#include "actors/trace/files.hpp"
#include "actors/trace/writer.hpp"
#include "config/base/random.hpp"

#include <cstdio>
#include <cstdlib>
#include <filesystem>

using namespace troupe;
using namespace troupe::traces;

namespace {

constexpr instant first_day{std::chrono::hours{500'000}};

/// A few pods at a time pass forty actors; one message in a hundred is somebody's request.
std::string block_at(instant now, std::uint64_t& id, random_source& chance) {
  builder b{"master-1"};
  auto one_of = [&](const char* stem, std::uint64_t from, std::uint64_t count) {
    return b.text(stem + std::to_string(from + chance.below(count)));
  };
  auto up_to = [&](std::uint64_t us) { return static_cast<std::int64_t>(chance.below(us)); };
  for (auto at = now.time_since_epoch() / 1us; b.rows() < busy_rows; at += up_to(300), ++id)
    b.add({.id = cause_id{id},
           .cause = cause_id{id - 1 - chance.below(8)},
           .enqueued = at,
           .started = at + up_to(20),
           .ended = at + 20 + up_to(100),
           .sender = one_of("leader/actor-", 0, 40),
           .receiver = one_of("leader/actor-", 0, 40),
           .type = one_of("type-", 0, 20),
           .object = one_of("pods/default/web-", id / 100, 4),
           .asker = id % 100 == 0 ? one_of("user-", id / 100'000, 2) : 0});
  return b.encode();
}

int measure(const std::string& dir, std::uint64_t bytes) {
  auto files = segments::open(dir, {.retention = 96h, .size = 2 * bytes}, first_day);
  random_source chance{1};
  std::uint64_t id = 10;
  while (files && files->bytes() < bytes) {
    auto now = first_day + 1s * static_cast<std::int64_t>(72 * 3600 * files->bytes() / bytes);
    if (!files->append(block_at(now, id, chance), now))
      return std::puts("the files cannot be written"), 1;
  }
  std::printf("%lu messages in %lu MiB\n", id, bytes >> 20);
  const std::pair<const char*, query> searches[] = {
    {"an object of the first day", {.object = "pod/web-100"}},
    {"an object that never was", {.object = "pod/nobody"}},
    {"a user of the first day", {.user = "user-1"}},
    {"an actor", {.actor = "leader/actor-7"}},
    {"an hour of the second day", {.since = first_day + 30h, .until = first_day + 31h}},
    {"what took long", {.longer_than = 1s}}};
  for (const auto& [name, q] : searches) {
    std::vector<double> took;
    std::size_t found = 0;
    while (took.size() < 5) {
      auto begun = std::chrono::steady_clock::now();
      found = library{dir}.search(q).events.size();
      took.push_back(static_cast<double>((std::chrono::steady_clock::now() - begun) / 1.0ms));
    }
    std::sort(took.begin(), took.end());
    std::printf("%-28s %6zu found, median %.0f ms\n", name, found, took[2]);
  }
  return files ? 0 : 1;
}

} // namespace

int main(int count, char** words) {
  auto dir = (std::filesystem::temp_directory_path() / "troupe-bench-XXXXXX").string();
  if (mkdtemp(dir.data()) == nullptr)
    return std::perror(dir.c_str()), 1;
  auto code = measure(dir, (count > 1 ? std::strtoul(words[1], nullptr, 10) : 256) << 20);
  std::filesystem::remove_all(dir);
  return code;
}
