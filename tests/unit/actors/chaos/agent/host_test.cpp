// Faults on links over a transport of the test's, and the note that keeps a process down.
#include "actors/chaos/agent/faulty_links.hpp"
#include "actors/chaos/agent/host_body.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <unistd.h>

namespace troupe::chaos {
namespace {

using kernel::lane;
using kernel::link_id;

/// Both what is below the faults and what is above them.
struct wire {
  struct below final : kernel::link_transport {
    explicit below(wire& w) : of(w) {}
    result<void> start(kernel::link_listener& events,
                       const std::optional<kernel::endpoint>&) override {
      of.events = &events;
      return {};
    }
    bool one_thread() const override { return true; }
    void after(duration, std::function<void()> work) override { of.due.push_back(std::move(work)); }
    sent send(link_id, lane, std::string&& frame) override {
      of.out += frame.front();
      return sent::accepted;
    }
    std::optional<kernel::endpoint> listening() const override { return {}; }
    link_id connect(const kernel::endpoint&, const kernel::identity&) override { return {}; }
    void consumed(link_id, lane, std::size_t) override {}
    void close(link_id, const failure&) override {}
    void stop() override {}
    wire& of;
  };
  struct above final : kernel::link_listener {
    void on_up(link_id, const kernel::identity&) override {}
    void on_frame(link_id, lane, std::string frame) override { in += frame; }
    void on_writable(link_id, lane) override { in += '+'; }
    void on_down(link_id, const failure&) override {}
    std::string in;
  };

  wire() {
    REQUIRE(transport->start(heard, {}));
    events->on_up(link_id{1}, {"one"});
    events->on_up(link_id{2}, {"two"});
  }
  void both_ways(std::uint64_t link, const std::string& frame) {
    transport->send(link_id{link}, lane::control, std::string{frame});
    events->on_frame(link_id{link}, lane::control, frame);
  }
  void tick() {
    for (const auto& work : std::exchange(due, {}))
      work();
  }

  kernel::link_listener* events = nullptr;
  std::vector<std::function<void()>> due;
  std::string out;
  above heard;
  std::shared_ptr<link_faults> faults = std::make_shared<link_faults>();
  std::unique_ptr<kernel::link_transport> transport =
    make_faulty_transport(std::make_unique<below>(*this), faults);
};

TEST_CASE_FIXTURE(wire, "faulty links: frames wait behind a cut, and none overtakes at its end") {
  faults->keep({{.kind = fault_kind::cut_link, .peers = {"one"}, .ways = direction::out}});
  CHECK((!faults->reaches({"one"}) && faults->reaches({"two"})));
  both_ways(1, "a");
  both_ways(2, "b");
  tick();
  CHECK((out == "b" && heard.in == "ab"));
  faults->keep({});
  both_ways(1, "c");
  tick();
  CHECK((out == "bac" && heard.in == "abc" && due.empty()));
}

TEST_CASE_FIXTURE(wire, "faulty links: what waits is bounded, and goes with its link") {
  faults->keep({{.kind = fault_kind::slow_link, .by = 1min}});
  both_ways(2, "x");
  events->on_down(link_id{2}, {});
  int taken = 0;
  while (taken < 99
         && transport->send(link_id{1}, lane::bulk, std::string(kernel::max_frame, 'y'))
              == kernel::link_transport::sent::accepted)
    ++taken;
  CHECK(taken == 4);
  faults->keep({});
  tick();
  CHECK((out == "yyyy" && heard.in == "+"));
}

TEST_CASE("faulty links: the share of frames that wait for a retransmission is the percent") {
  link_faults faults;
  faults.keep({{.kind = fault_kind::lossy_link, .ways = direction::in, .percent = 20}});
  random_source random{1};
  int late = 0;
  for (int i = 0; i < 1000; ++i) {
    late += faults.draw_delay({"one"}, direction::in, random) >= 200ms ? 1 : 0;
    REQUIRE(faults.draw_delay({"one"}, direction::out, random) == 0s);
  }
  CHECK((late > 150 && late < 250));
}

TEST_CASE("down note: it is waited out, unless it is of another boot, damaged or too long") {
  auto dir = std::filesystem::temp_directory_path() / ("troupe-down-" + std::to_string(getpid()));
  std::filesystem::create_directories(dir);
  auto note = dir / "chaos-down";
  auto host = make_host_body({.data_dir = dir});
  auto began = std::chrono::steady_clock::now();
  REQUIRE(host->ready({.kind = fault_kind::kill_process, .process = "n", .lasts = 100ms}));
  wait_while_down(dir);
  CHECK(std::chrono::steady_clock::now() - began >= 99ms);

  REQUIRE(host->ready({.kind = fault_kind::kill_process, .process = "n", .lasts = longest_fault}));
  std::string boot;
  std::string until;
  std::ifstream{note} >> boot >> until;
  for (const auto& text : {"boot-other " + until, boot + " " + until + "000", boot + " -1", boot}) {
    std::ofstream{note} << text;
    wait_while_down(dir);
    CHECK(!std::filesystem::exists(note));
  }
  CHECK(std::chrono::steady_clock::now() - began < 1min);
  std::filesystem::remove_all(dir);
}

} // namespace
} // namespace troupe::chaos
