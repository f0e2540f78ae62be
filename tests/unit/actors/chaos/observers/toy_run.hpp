// Takes observers through the phases of a run on a toy cluster.
#pragma once

#include "actors/chaos/observers/all.hpp"
#include "tests/unit/actors/chaos/observers/toy_cluster.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace troupe::chaos {

struct toy_run {
  explicit toy_run(std::uint64_t seed) : cluster(seed), on{cluster, book, what, seed, "ns", {}} {
    book.so_far.began = cluster.now();
  }

  void begin(void (*add)(stage&, observers&)) {
    add(on, all);
    for (const auto& o : all)
      o->prepare([](const result<void>& r) { CHECK(r); });
    cluster.pass(1s);
    for (const auto& o : all)
      o->begin();
  }

  void pass(duration span) {
    for (; span > 0s; span -= 500ms) {
      cluster.pass(500ms);
      for (const auto& o : all)
        o->see(cluster.shown);
    }
  }

  std::string unrest() const {
    std::string out;
    for (const auto& o : all)
      out += o->unrest();
    return out;
  }

  /// Gives what was not at rest.
  std::string end() {
    for (const auto& o : all)
      o->calm();
    for (int i = 0; i < 20 && !unrest().empty(); ++i)
      pass(500ms);
    auto restless = unrest();
    for (const auto& o : all) {
      bool judged = false;
      o->judge([&] { judged = true; });
      for (int i = 0; i < 1200 && !judged; ++i)
        cluster.pass(100ms);
      REQUIRE(judged);
    }
    return restless;
  }

  void expect(const std::string& invariant, standing is, const std::string& words = {}) const {
    const auto found = std::ranges::find(book.so_far.findings, invariant, &finding::invariant);
    REQUIRE(found != book.so_far.findings.end());
    INFO(invariant, ": ", found->sentence);
    CHECK(found->is == is);
    CHECK(found->sentence.find(words) != std::string::npos);
  }

  toy_cluster cluster;
  journal book;
  scenario what{.name = "toy", .workload = {.clients = 6, .pace = 50ms}};
  stage on;
  observers all;
};

} // namespace troupe::chaos
