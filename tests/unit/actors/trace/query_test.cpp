// What a search finds.
#include "actors/trace/builder.hpp"
#include "actors/trace/query.hpp"
#include "actors/trace/users.hpp"
#include "config/base/random.hpp"

#include <doctest/doctest.h>

using namespace troupe;
using namespace troupe::traces;

TEST_CASE("trace query: an impersonation is a request of both users, also when it was cut") {
  CHECK(traces::names_user("admin as jane", "jane"));
  CHECK(traces::names_user("admin as jane", "admin"));
  CHECK(traces::names_user("admin as jane", "admin as jane"));
  CHECK_FALSE(traces::names_user("admin as jane", "janet"));
  CHECK_FALSE(traces::names_user("", "jane"));
  const std::string account = "system:serviceaccount:" + std::string(60, 'n') + ":robot";
  const auto recorded =
    kernel::trace::asker::read(kernel::trace::asker{.user = "admin as " + account}.text());
  CHECK(recorded.user.size() == traces::user_bytes);
  CHECK(traces::names_user(recorded.user, account));
  CHECK_FALSE(traces::names_user(recorded.user, "system:serviceaccount:other:robot"));
}

TEST_CASE("query: whom KIND/NAME means") {
  struct {
    std::string object;
    std::string wanted;
    bool yes;
  } rows[] = {
    {"deployments/default/web", "deployment/web", true},
    {"deployments/default/web", "Deployments/web", true},
    {"deployments/default/web", "deployment/default/web", true},
    {"deployments/default/web", "deployment/prod/web", false},
    {"deployments/default/web-2", "deployment/web", false},
    {"Deployment/default/web", "deployments/web", true},
    {"NetworkPolicy/default/x", "networkpolicies/x", true},
    {"networkpolicies/default/all", "networkpolicy/all", true},
    {"ingressclasses/nginx", "ingressclass/nginx", true},
    {"nodes/node-1", "node/node-1", true},
    {"nodes/node-1", "node/default/node-1", false},
    {"replicasets/default/web", "deployment/web", false},
    {"", "deployment/web", false},
    {"deployments/default/web", "web", false},
    {"deployments/default/web", "a/b/c/d", false},
    // 56 bytes of a longer one
    {"pods/default/a-deployment-with-quite-a-long-name-5d9c7b6",
     "pod/a-deployment-with-quite-a-long-name-5d9c7b6d8f-abcde", true},
    {"pods/default/a-deployment-with-quite-a-long-name-5d9c7b6",
     "pod/a-deployment-with-another-name", false},
  };
  for (const auto& r : rows) {
    INFO(r.object, " as ", r.wanted);
    CHECK(concerns(r.object, r.wanted) == r.yes);
  }
}

namespace {

const message sample{{.id = cause_id{9},
                      .causes = {cause_id{3}, cause_id{4}},
                      .process = "m",
                      .sender = "api/front",
                      .receiver = "api/worker-1",
                      .type = "client.call",
                      .object = "pods/default/web-1",
                      .enqueued = instant{10s},
                      .started = instant{10s},
                      .ended = instant{10s + 5ms},
                      .outcome = kernel::trace::outcome::error},
                     {.user = "jane"}};

struct asked {
  const char* what;
  query q;
  bool yes;
};

std::vector<asked> questions() {
  return {{"everything", {}, true},
          {"its object", {.object = "pod/web-1"}, true},
          {"another object", {.object = "pod/web-2"}, false},
          {"its sender", {.actor = "api/front"}, true},
          {"above its receiver", {.actor = "api"}, true},
          {"half a name", {.actor = "api/work"}, false},
          {"its type", {.type = "client.call"}, true},
          {"another type", {.type = "client.called"}, false},
          {"its user", {.user = "jane"}, true},
          {"another user", {.user = "joe"}, false},
          {"since then", {.since = instant{10s}}, true},
          {"since later", {.since = instant{11s}}, false},
          {"until then", {.until = instant{10s}}, true},
          {"until earlier", {.until = instant{9s}}, false},
          {"longer than 4 ms", {.longer_than = 4ms}, true},
          {"longer than 6 ms", {.longer_than = 6ms}, false},
          {"errors", {.outcome = kernel::trace::outcome::error}, true},
          {"what was dropped", {.outcome = kernel::trace::outcome::dropped}, false},
          {"its id", {.ids = {cause_id{1}, cause_id{9}}}, true},
          {"other ids", {.ids = {cause_id{8}, cause_id{10}}}, false},
          {"its second cause", {.caused_by = {cause_id{4}}}, true},
          {"another cause", {.caused_by = {cause_id{5}}}, false},
          {"two conditions", {.object = "pod/web-1", .user = "jane"}, true},
          {"one of two", {.object = "pod/web-1", .user = "joe"}, false}};
}

void add(builder& to, const message& e) {
  to.add({.id = e.id,
          .cause = e.causes.empty() ? cause_id{} : e.causes[0],
          .enqueued = e.enqueued.time_since_epoch() / 1us,
          .started = e.started.time_since_epoch() / 1us,
          .ended = e.ended.time_since_epoch() / 1us,
          .sender = to.text(e.sender),
          .receiver = to.text(e.receiver),
          .type = to.text(e.type),
          .object = to.text(e.object),
          .asker = to.text(e.asked_by.user.empty() ? "" : e.asked_by.text()),
          .outcome = static_cast<std::uint8_t>(e.outcome)},
         std::span{e.causes}.subspan(std::min<std::size_t>(1, e.causes.size())));
}

} // namespace

TEST_CASE("query: a message, and the block that it is in, answer alike") {
  builder b{"m"};
  add(b, sample);
  auto bytes = b.encode();
  auto head = read_head(bytes)->head;
  auto content = read_block(bytes);
  REQUIRE(content);
  for (const auto& [what, q, yes] : questions()) {
    INFO(what);
    CHECK(matches(sample, q) == yes);
    std::vector<message> found;
    select(head, *content, q, found);
    CHECK(found.size() == (yes ? 1 : 0));
    if (!yes)
      continue;
    sieve s{q};
    CHECK(s.in_range(head));
    CHECK(s.has_words(head));
    CHECK(found[0].causes == sample.causes);
    CHECK(found[0].asked_by == sample.asked_by);
  }
}

TEST_CASE("query: a sieve holds back no block that has an answer, and most that have none") {
  random_source chance{11};
  int held_back = 0;
  for (int round = 0; round < 200; ++round) {
    builder b{"m"};
    std::vector<message> all;
    for (std::uint64_t i = 1; i < 30; ++i) {
      auto name = [&] { return std::to_string(chance.below(1000)); };
      auto e = sample;
      e.id = cause_id{round * 100 + i};
      e.causes = {cause_id{chance.below(1U << 20)}, cause_id{chance.below(1U << 20)}};
      e.object = "pods/default/web-" + name();
      e.receiver = "pods/" + name() + "/main";
      add(b, e);
      all.push_back(std::move(e));
    }
    auto bytes = b.encode();
    auto head = read_head(bytes)->head;
    const auto& any = all[chance.below(all.size())];
    for (const auto& q :
         {query{.object = "pod/" + any.object.substr(13)}, query{.actor = any.receiver},
          query{.actor = any.receiver.substr(0, any.receiver.rfind('/'))},
          query{.caused_by = {any.causes[1]}}, query{.ids = {any.id}}}) {
      sieve s{q};
      CHECK((s.in_range(head) && s.has_words(head)));
    }
    sieve other{query{.object = "pod/db-" + std::to_string(chance.below(1000))}};
    held_back += other.has_words(head) ? 0 : 1;
  }
  CHECK(held_back > 180);
}
