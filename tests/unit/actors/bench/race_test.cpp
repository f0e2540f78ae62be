#include "actors/bench/race.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

using namespace troupe;

namespace {

/// Of 1,000 operations, so many in two seconds, for one second of CPU.
bench::row lap(const char* system, std::uint64_t done, std::uint64_t mib = 100) {
  bench::row out{.bench = "cluster", .name = "bind_pods", .clients = 1, .system = system};
  out.version = "v1";
  out.seconds = 2;
  out.cpu_s = 1;
  out.p50_ms = 1000.0 / static_cast<double>(done + 1);
  out.pss_bytes = mib << 20;
  bench::note_operations(out, done, 1000);
  return out;
}

nlohmann::json figures_of(const bench::row& r) {
  return nlohmann::json::parse(bench::to_json({r})).at(0);
}

} // namespace

TEST_CASE("bench race: a run that is cut off has the rate and the cost of what it did") {
  auto cut = figures_of(lap("kubernetes", 250));
  CHECK(cut["cut_off"] == 1);
  CHECK(cut["ops_per_s"] == 125);
  CHECK(cut["cpu_ms_per_op"] == 4);
  CHECK(cut["cores"] == 0.5);
  CHECK(figures_of(lap("troupe", 1000))["cut_off"] == 0);
}

TEST_CASE("bench race: a ratio above 1 says that ours is better, whatever the headline") {
  struct example {
    bench::headline judged_by;
    double times;
    double cpu_times;
  };
  for (auto e : {example{bench::headline::rate, 9, 9}, example{bench::headline::delay, 5, 9},
                 example{bench::headline::memory, 3, 1}}) {
    auto ours = lap("troupe", 9);
    ours.judged_by = e.judged_by;
    bench::note_ratios(ours, lap("kubernetes", 1, 300));
    CHECK(figures_of(ours)["times"] == e.times);
    CHECK(figures_of(ours)["cpu_times"] == e.cpu_times);
    CHECK(figures_of(ours)["memory_times"] == 3);
  }
}

TEST_CASE("bench race: a peer that did nothing gives no ratio") {
  auto ours = lap("troupe", 1000);
  bench::note_ratios(ours, lap("kubernetes", 0));
  CHECK(figures_of(ours)["times"] == 0);
  CHECK(figures_of(ours)["cpu_times"] == 0);
}

TEST_CASE(
  "bench race: the ratio is the median of each run's, and the table names what was cut off") {
  std::vector<bench::row> ours{lap("troupe", 1000), lap("troupe", 1000), lap("troupe", 100)};
  const std::vector<bench::row> theirs{lap("kubernetes", 500), lap("kubernetes", 100),
                                       lap("kubernetes", 20)};
  for (std::size_t run = 0; run < ours.size(); ++run)
    bench::note_ratios(ours[run], theirs[run]);
  CHECK(figures_of(bench::median_of(ours))["times"] == 5); // that of the medians is 10
  auto text = bench::race_text({bench::median_of(ours), bench::median_of(theirs)});
  for (const char* part : {"troupe v1\nkubernetes v1\n", "500 /s", "5.00",
                           "cut off in 3 of 3 runs: 100 of 1000 in 2.00 s"})
    CHECK_MESSAGE(text.find(part) != std::string::npos, text);
}
