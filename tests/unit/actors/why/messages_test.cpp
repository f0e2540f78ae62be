#include "actors/why/explain.hpp"

#include <doctest/doctest.h>

namespace troupe::why {
namespace {

constexpr instant begun{std::chrono::hours{500'000}};

record message(std::uint64_t id, std::vector<std::uint64_t> causes, std::string receiver, int sent,
               int started, int ended) {
  record r;
  r.id = id;
  r.causes = std::move(causes);
  r.process = "master-1";
  r.receiver = std::move(receiver);
  r.type = "client.call";
  r.enqueued = begun + std::chrono::milliseconds{sent};
  r.started = begun + std::chrono::milliseconds{started};
  r.ended = begun + std::chrono::milliseconds{ended};
  return r;
}

record request(int status, int took) {
  auto r = message(1, {3}, "api/front", 0, 0, took);
  r.user = "eve";
  r.verb = "PATCH";
  r.path = "/api/v1/namespaces/a/pods/b";
  r.type = "requests.refused";
  r.note = std::to_string(status) + " ";
  return r;
}

answer asked(matter what, std::string name, std::vector<record> records) {
  question q;
  q.what = what;
  q.name = std::move(name);
  return explain({.now = begun + 10s, .about = q, .replies = {}, .records = std::move(records)});
}

} // namespace

TEST_CASE("why: a refused request tells its reason") {
  struct row {
    int status;
    const char* situation;
  };
  for (auto [status, situation] :
       {row{400, "request-malformed"}, row{401, "request-unknown-user"},
        row{403, "request-forbidden"}, row{404, "request-not-found"}, row{405, "request-refused"},
        row{409, "request-conflict"}, row{410, "request-expired"}, row{413, "request-too-large"},
        row{422, "request-invalid"}, row{429, "request-throttled"}, row{500, "request-failed"},
        row{503, "request-no-leader"}, row{504, "request-timeout"}, row{507, "request-store-full"},
        row{200, "request-served"}}) {
    auto a = asked(matter::request, "1", {request(status, 3)});
    CHECK(a.situation == situation);
    CHECK(a.about == "request PATCH /api/v1/namespaces/a/pods/b of eve");
  }
}

TEST_CASE("why: a slow request tells who let it wait") {
  auto a = asked(matter::request, "",
                 {request(200, 3000), message(2, {}, "storage/replica", 10, 2510, 2600),
                  message(3, {2}, "api/worker-0", 2600, 2610, 2900),
                  message(9, {2}, "audit", 10, 10, 9000)});
  CHECK(a.situation == "request-slow");
  CHECK(a.says
        == "took 3000 ms; the longest part: it waited to be handled by master-1/storage/replica");
  REQUIRE(a.evidence.size() >= 2);
  CHECK(a.evidence[1] == "2500 ms: waited to be handled by master-1/storage/replica");
}

TEST_CASE("why: an election names how the leader before was lost") {
  auto remark = [](std::string process, const std::string& what, std::string note, int at) {
    auto r = message(static_cast<std::uint64_t>(at), {}, "storage/replica", at, at, at);
    r.process = std::move(process);
    r.type = "election." + what;
    r.note = std::move(note);
    return r;
  };
  std::vector all{remark("a", "timed_out", "", 1),     remark("a", "won", "1", 2),
                  remark("b", "timed_out", "a", 10), // and heard it again
                  remark("b", "link_lost", "a", 20),   remark("b", "won", "2", 35),
                  remark("c", "handed_over", "b", 40), remark("a", "link_lost", "b", 41),
                  remark("c", "won", "3", 42),         remark("c", "resigned", "c", 50),
                  remark("c", "timed_out", "", 51),    remark("c", "won", "4", 52),
                  remark("a", "timed_out", "c", 60),   remark("a", "won", "5", 61)};
  for (auto [term, situation] : {std::pair{"1", "election-at-start"},
                                 {"2", "election-link-lost"},
                                 {"3", "election-handed-over"},
                                 {"4", "election-no-majority"},
                                 {"", "election-leader-silent"},
                                 {"6", "election-not-recorded"}})
    CHECK(asked(matter::election, term, all).situation == situation);
  CHECK(asked(matter::election, "2", all).evidence.back() == "the election took 15 ms");
  CHECK_FALSE(asked(matter::request, "4", {}).known);
}

} // namespace troupe::why
