// The debugger of one process, with an actor that notes what reaches it.
#include "actors/debug/agent.hpp"
#include "actors/debug/content.hpp"
#include "actors/kernel/debug/tap.hpp"
#include "actors/kernel/outside.hpp"
#include "tests/support/deterministic.hpp"

#include <doctest/doctest.h>

#include <thread>

namespace troupe::debug {
namespace {

using patient_actor =
  caf::typed_actor<proto::tell<kernel::link_up>, proto::ask<question, findings>>;

/// Answers with the names of all that it was told.
patient_actor spawn_patient(const kernel::place& at, const std::shared_ptr<std::string>& heard) {
  return kernel::spawn<patient_actor, kernel::stateless>(at, [heard](auto) {
    return patient_actor::behavior_type{
      [heard](const kernel::link_up& m) { *heard += m.peer.name; },
      [heard](const question&) { return findings{*heard}; }};
  });
}

struct clinic {
  result<findings> try_to(const std::string& order, const std::string& body = {}) {
    auto out =
      time.ask<findings>(agent, question{"/troupe/debug/" + order + "&actor=test/patient", body});
    time.settle();
    return out;
  }
  json does(const std::string& order, const std::string& body = {}) {
    auto done = try_to(order, body);
    REQUIRE_MESSAGE(done, done.error().message);
    return json::parse(done->text);
  }
  void send(std::string_view names) {
    for (auto name : names)
      time.tell(patient, kernel::link_up{{std::string{name}}});
    time.settle();
  }

  deterministic time;
  std::shared_ptr<std::string> heard = std::make_shared<std::string>();
  patient_actor patient = spawn_patient(time.at("patient").with_mailbox(8), heard);
  agent_actor agent = spawn_agent(time.at("debugger"), {});
};

TEST_CASE_FIXTURE(clinic, "agent: messages are stepped, dropped, doubled and injected") {
  does("pause?");
  send("abcd");
  CHECK(does("show?")["waiting"][1]["content"]["peer"] == "b");
  CHECK(heard->empty());
  does("step?");
  does("step?message=4");
  CHECK(*heard == "ad");
  does("drop?message=2");
  CHECK(try_to("drop?message=2").error().reason == reason::not_found);
  does("duplicate?message=3");
  does("inject?type=kernel.link_up", R"({"peer": "x", "role": "node"})");
  CHECK(try_to("inject?type=kernel.link_up", "{}").error().reason == reason::bad_request);
  auto seen = json::parse(time.ask<findings>(agent, question{"/troupe/actors"})->text)["actors"][1];
  CHECK((seen["state"] == "paused" && seen["waiting"] == 3));
  does("resume?");
  send("e");
  CHECK(*heard == "adccxe");
  time.advance(1min);
  CHECK(!time.world.step()); // the debugger rests
}

TEST_CASE_FIXTURE(clinic, "agent: every pause ends by itself, and loses nothing") {
  does("pause?for=10s");
  send("abc");
  time.advance(9s);
  CHECK(heard->empty());
  SUBCASE("in time") { time.advance(2s); }
  SUBCASE("when too much waits") { send("defghi"); }
  SUBCASE("with the debugger") { REQUIRE(time.process->kill("debugger")); }
  send("z");
  CHECK((heard->starts_with("abc") && heard->ends_with("z")));
}

TEST_CASE_FIXTURE(clinic, "agent: a paused actor can be killed, and its successor runs") {
  does("pause?");
  send("a");
  does("kill?");
  patient = spawn_patient(time.at("patient"), heard);
  send("b");
  CHECK(*heard == "b");
  CHECK(does("show?")["paused"] == false);
}

TEST_CASE_FIXTURE(clinic, "agent: rules; who asks gets one answer") {
  does("delay?by=2s");
  send("ab");
  CHECK(*heard == "b");
  time.advance(3s);
  does("drop?type=debug.question");
  CHECK(time.ask<findings>(patient, question{}).error().reason == reason::unavailable);
  does("duplicate?");
  CHECK(time.ask<findings>(patient, question{})->text == "ba");
}

TEST_CASE_FIXTURE(clinic, "agent: a recording has what came in its time, and is then forgotten") {
  auto read = "recording?id=" + does("record?for=5s")["recording"].dump();
  CHECK(try_to("record?").error().reason == reason::conflict);
  send("x");
  time.advance(6s);
  send("y");
  auto piece = does(read);
  auto text = piece.value("text", "");
  CHECK(json::parse(text.substr(text.find('\n')))["content"]["peer"] == "x");
  CHECK(piece["ended"] == "complete");
  time.advance(31s);
  CHECK(try_to(read).error().reason == reason::gone);
}

TEST_CASE("tap: opened and closed while another thread sends, it keeps all in order") {
  caf::actor_system_config config;
  kernel::configure(config);
  caf::actor_system system{config};
  auto process = kernel::process::make(system, {}, kernel::make_system_clock());
  auto patient = spawn_patient({.process = process, .path = "patient", .mailbox = 1U << 20},
                               std::make_shared<std::string>());
  std::string sent;
  std::atomic<bool> sends{true};
  std::thread sender{[&] {
    for (int i = 0; i < 20'000; ++i) {
      sent += std::to_string(i);
      kernel::tell(patient, kernel::link_up{{std::to_string(i)}});
    }
    sends = false;
  }};
  while (sends)
    kernel::tap::open(*process, "patient", [] {}).value().reset();
  sender.join();
  CHECK((kernel::ask_and_wait(process, patient, question{}, 100s)->text == sent));
  process->crash();
}

} // namespace
} // namespace troupe::debug
