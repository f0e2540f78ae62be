#include "actors/chaos/observers/probes/tally.hpp"
#include "tests/unit/actors/chaos/objects/samples.hpp"

#include <doctest/doctest.h>

namespace troupe::chaos::objects::samples {
namespace {

using probes::aim_of;
using probes::cause;

/// Two nodes, and the Deployment web with a pod on each of `nodes` behind its Service.
store application_on(const std::vector<std::string>& nodes, bool probed, bool listed = true) {
  const auto size = std::ssize(nodes);
  std::vector<seen> pods;
  for (const auto& node : nodes) {
    auto pod = with<pod_facts>(running("web-" + std::to_string(pods.size()), node), [&](auto& p) {
      p.probed = probed;
      p.ready = listed;
      p.containers[0].started = pods.empty() ? start : start - 1h;
    });
    pods.push_back(labelled(owned(pod, kind::replica_set, "web-x"), "app", "web"));
  }
  auto all = pods;
  all.insert(all.end(), {machine("n1", "10.9.0.1"), machine("n2", "10.9.0.2"),
                         set_of(kind::deployment, "web", size),
                         owned(set_of(kind::replica_set, "web-x", size), kind::deployment, "web"),
                         service("web", "10.0.0.1", 30080), service("inner", "10.0.0.2"),
                         slice("web", listed ? pods : std::vector<seen>{})});
  return store_of(all);
}

TEST_CASE("probes: where a request to a Service goes") {
  const auto all = application_on({"n1"}, true);
  auto port = [&](const char* url) {
    auto found = probes::node_port_of(all, "ns", aim_of(url));
    return found ? std::to_string(*found) : found.error().message;
  };
  CHECK(port("service/web") == "30080");
  CHECK(port("service/web:http/a?b=http://c") == "30080");
  CHECK(aim_of("service/web:80/a?b").path == "/a?b");
  CHECK(aim_of("https://[::1]/").host == "[::1]");
  CHECK(port("service/web:81") == "service/web has no TCP port 81");
  CHECK(says(port("service/inner"), "give it `type: NodePort`"));
  CHECK(port("service/wep") == "the namespace ns has no service/wep, only inner, web");
  const auto at = aim_of("service/web");
  CHECK(probes::entrances(all, "ns", at, {"n1"}) == std::vector<std::string>{"10.9.0.2"});
  CHECK(probes::entrances(all, "ns", at, {"n1", "n2"}).size() == 2);
}

TEST_CASE("probes: the cause of a failure") {
  const fault power{.kind = fault_kind::power_off, .process = "n1", .lasts = 5s};
  const fault removal{.kind = fault_kind::delete_pod, .process = "n1", .ns = "ns", .pod = "web-9"};
  const fault master{.kind = fault_kind::kill_process, .process = "m1"};
  struct row {
    store all;
    fault struck;
    duration ago;
    std::string words;
    std::string url = "service/web";
  };
  const std::vector<row> rows{
    {application_on({"n1"}, true, false), removal, 3s, "deployment/web has only one replica"},
    {application_on({"n1"}, false), power, 1s, "only one replica"},
    {application_on({"n1", "n1"}, true), power, 1s, "All replicas of deployment/web ran on n1"},
    {application_on({"n1", "n2"}, true), power, 1s, "address of n1", "http://10.9.0.1:30080/"},
    {application_on({"n1", "n2"}, true), power, 1s, "had just died", "http://10.9.0.2:30080/"},
    {application_on({"n1", "n2"}, false), removal, 3s,
     "no readiness probe, so the new container of the pod web-0"},
    {application_on({"n1", "n2"}, true), removal, 100ms, "add a preStop sleep"},
    {application_on({"n1"}, true, false), master, 1s, "No endpoint was ready after fault 7"},
    {application_on({"n1"}, true), master, 1s,
     "not known. A request ended with: refused. 1 of 1 pod"},
    {application_on({"n1"}, true), master, 1h, "fits the address. No fault was near",
     "http://far/"},
  };
  for (const auto& r : rows) {
    const auto saw = probes::sight_of(r.all, "ns", aim_of(r.url), {});
    const auto why = probes::cause_of(saw, start, "refused", {{7, start - r.ago, r.struck}});
    INFO(why.sentences);
    CHECK(says(why.sentences, r.words));
  }
}

/// A request each 500 ms: `.` succeeds, `r` and `u` fail for two causes. The last is answered
/// first.
probes::tally tally_of(std::string_view requests, double budget) {
  probes::tally out{{.url = "U", .budget = budget, .longest_outage = 2s}};
  for (std::size_t i = 0; i < requests.size(); ++i)
    out.sent(start + i * 500ms);
  for (auto i = requests.size(); i-- > 0;)
    out.answered(i, requests[i] == '.'   ? std::optional<cause>{}
                    : requests[i] == 'r' ? cause{cause::kind::no_readiness, "R."}
                                         : cause{cause::kind::unknown, "U."});
  out.close();
  return out;
}

TEST_CASE("probes: only a request that had its connection at a power cut was in flight") {
  const std::vector<blow> cut{{1, start, {.kind = fault_kind::power_off, .process = "n1"}}};
  const failure unanswered{reason::timeout, "no answer"};
  CHECK(probes::was_in_flight(start - 1s, unanswered, cut));
  CHECK_FALSE(probes::was_in_flight(start + 3s, unanswered, cut));
  CHECK_FALSE(probes::was_in_flight(start, {reason::unavailable, "refused"}, cut));
  CHECK_FALSE(probes::was_in_flight(start, unanswered, {{1, start, {.process = "n1"}}}));
  probes::tally counts{{.url = "U", .budget = 0}};
  counts.excused(counts.sent(start));
  counts.answered(counts.sent(start), {});
  counts.close();
  CHECK(!counts.broken());
  CHECK(counts.summary() == "Of 2 requests to U none failed, except 1 in flight at a power cut.");
}

TEST_CASE("probes: the budget and the longest outage") {
  auto within = tally_of(".rrrr.....r.", 0.5);
  CHECK(!within.broken());
  CHECK(within.summary() == "Of 12 requests to U 5 failed; the longest outage was 2s.");
  const auto events = within.take_events();
  REQUIRE(events.size() == 2);
  CHECK((events[0].at == start + 500ms && events[0].text == "4 requests to U failed"));

  CHECK(tally_of(".urrrr.", 1).broken().value().sentences
        == "No request to U succeeded for 2.5s, where 2s is allowed. R.");
  CHECK(tally_of(".rrrrrr", 1).broken());
  const auto share = tally_of("u.r.r...", 0.25).broken().value();
  CHECK(share.sentences
        == "3 of 8 requests to U failed (37.5 %, where 25 % may), 2 of them for one reason. R.");
  CHECK(share.at == start + 1s);
  CHECK(!tally_of("", 0).broken());
}

} // namespace
} // namespace troupe::chaos::objects::samples
