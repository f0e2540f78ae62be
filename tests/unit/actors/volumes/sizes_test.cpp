// What is said of claims that outgrow their size, what measuring them costs, and their quotas.
#include "actors/kubelet/disks/overruns.hpp"
#include "config/base/random.hpp"
#include "runtime/disks/driver.hpp"

#include <doctest/doctest.h>

#include <fcntl.h>
#include <filesystem>
#include <unistd.h>

namespace troupe::disks {
namespace {

constexpr std::int64_t mebibyte = 1 << 20;

claim_use using_of(const std::string& name, std::int64_t mib, std::int64_t of_mib) {
  return {.of = {name, "a", name, "uid-" + name, of_mib * mebibyte},
          .bytes = mib * mebibyte,
          .on_node_disk = true};
}

TEST_CASE("sizes: a claim's events come when it changes, and every ten minutes while it is over") {
  kubelet::mounting::overruns book;
  auto told = [&](const claim_use& u, duration now) {
    auto all = book.news({u}, now);
    return all.empty() ? "" : all.front().reason;
  };
  CHECK(told(using_of("c", 1, 1), 0min).empty());
  CHECK(told(using_of("c", 2, 1), 1min) == "ClaimOverSize");
  CHECK(told(using_of("c", 3, 1), 10min).empty());
  CHECK(told(using_of("c", 3, 1), 11min) == "ClaimOverSize");
  CHECK(told(using_of("c", 3, 4), 12min) == "ClaimWithinSize");
  auto held = using_of("c", 4, 4);
  held.limited = true;
  CHECK(told(held, 13min) == "ClaimFull");
  CHECK(findings_of({held}).empty());
}

TEST_CASE("sizes: a finding names a few claims, and stays the same while they grow") {
  claim_uses all;
  for (int i = 0; i < 8; ++i)
    all.push_back(using_of("c" + std::to_string(i), 1 + i, 1));
  auto found = findings_of(all);
  REQUIRE(found.size() == 1);
  CHECK(found[0].found.ends_with("a/c4 (1Mi), a/c5 (1Mi) and 2 more"));
  all[1].bytes *= 2;
  CHECK(findings_of(all) == found);
  CHECK(use_text(using_of("c", 1536, 1)) == "The claim a/c uses 1.5Gi; its size is 1Mi.");
}

TEST_CASE("sizes: who fills the disk") {
  claim_uses all{using_of("tiny", 2, 1), using_of("large", 500, 600), using_of("over", 200, 1)};
  auto filler = [&] {
    const auto* it = filler_of(all, false, 1000 * mebibyte);
    return it == nullptr ? "" : it->of.name;
  };
  CHECK(filler() == "over");
  all[2].on_node_disk = false;
  CHECK(filler() == "large");
  all[1].bytes = 0;
  CHECK(filler().empty());
}

TEST_CASE("sizes: walks take a hundredth of the time, however many and long they are") {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    random_source random{seed};
    std::vector<duration> walks(1 + random.below(1000));
    double roots = 0;
    for (auto& one : walks)
      roots += root_of(one = 10us * (1 << random.below(22)));
    double share = 0;
    for (auto one : walks)
      share += 1.0 * one / pause_after_walk(one, roots);
    CHECK(share == doctest::Approx(0.01).epsilon(0.0001));
  }
}

/// Appends as a user who is not root, up to so many MiB; answers how many fitted.
int mebibytes_written(const std::string& file, int most) {
  const std::string piece(mebibyte, 'x');
  auto to = open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  REQUIRE(seteuid(1000) == 0);
  int out = 0;
  while (out < most && write(to, piece.data(), piece.size()) == mebibyte && fsync(to) == 0)
    ++out;
  REQUIRE(seteuid(0) == 0);
  close(to);
  return out;
}

// tests/e2e/claim-quotas runs it, with TMPDIR on a file system that has project quotas.
TEST_CASE("quotas: a directory is held to its size" * doctest::skip()) {
  auto root = std::filesystem::temp_directory_path().string();
  auto node = make_driver(root, {.node = "n1", .measure_every = 0s});
  auto mounted = [&](const std::string& name, bool fresh) {
    disk d{.name = name, .from = source::directory, .what = {.handle = name}, .fresh = fresh};
    d.size = 8 * mebibyte;
    return node->mount("p", d).value();
  };
  auto sized = [&](const std::string& name, std::int64_t mib) {
    node->follow({});
    node->follow({using_of(name, 0, mib).of});
    node->measure(urgency::routine);
    CHECK(node->uses().at(0).trouble == "");
    return node->uses().at(0);
  };
  auto data = mounted("a", true);
  std::filesystem::create_directory(data + "/inner");
  CHECK(mebibytes_written(data + "/inner/file", 20) == doctest::Approx(7.5).epsilon(0.1));
  CHECK(sized("a", 8).fill() == fill::full);
  CHECK(mebibytes_written(mounted("b", true) + "/file", 4) == 4); // it has a project of its own
  CHECK(sized("a", 16).fill() == fill::within);
  CHECK(mebibytes_written(data + "/more", 20) == doctest::Approx(7.5).epsilon(0.1));

  node = make_driver(root, {.node = "n1", .enforce_size = false});
  CHECK_FALSE(sized("a", 16).limited);
  CHECK(mebibytes_written(data + "/more", 4) == 4);
  auto earlier = mounted("c", true); // as an earlier version made it
  CHECK(mebibytes_written(earlier + "/file", 10) == 10);

  node = make_driver(root, {.node = "n1"});
  CHECK(sized("a", 16).fill() == fill::over); // both are over their size, and go on working
  CHECK(mebibytes_written(data + "/more", 1) == 1);
  CHECK(mebibytes_written(mounted("c", false) + "/file", 1) == 1);
  CHECK(sized("c", 8).fill() == fill::over);
  CHECK(sized("a", 24).limited);

  CHECK(node->release("p").has_value());
  for (const char* name : {"a", "b", "c"})
    CHECK(node->remove_directory(name).has_value());
}

} // namespace
} // namespace troupe::disks
