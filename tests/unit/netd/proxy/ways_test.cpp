// What clients on the node meet, in every mode: who answers, who goes on answering, who is refused.
#include "netd/host/conntrack.hpp"
#include "tests/unit/netd/proxy/spaces.hpp"

#include <list>

namespace troupe::netd {
namespace {

TEST_CASE("proxy: connections to a cluster IP reach an endpoint, and are refused without one") {
  in_every_mode([](const tested_mode& mode) -> result<void> {
    CHECK_RETURN(make_node());
    const named_server b{"10.244.1.2", 8080, "b"};
    OR_RETURN(auto table, open_mode(mode));
    CHECK_RETURN(table->apply(only({web({{"10.244.1.2", 8080}}, 30080)})));
    CHECK_RETURN(expect_answer("10.96.0.20", 80, "b", "the cluster IP"));
    CHECK_RETURN(expect_answer("10.244.1.2", 30080, "b", "the node port"));
    CHECK_RETURN(expect_answer("10.96.0.20", 81, "refused", "another port"));
    const named_server squatter{"10.244.1.2", 30080, "squatter"};
    const named_server private_one{"127.0.0.1", 30080, "private"};
    CHECK_RETURN(table->apply(only({web({}, 30080)})));
    CHECK_RETURN(expect_answer("10.96.0.20", 80, "refused", "without endpoints"));
    CHECK_RETURN(expect_answer("10.244.1.2", 30080, "refused", "the node port without endpoints"));
    CHECK_RETURN(expect_answer("127.0.0.1", 30080, "private", "loopback has no node ports"));
    CHECK_RETURN(table->apply(only({web({{"10.244.1.2", 8080}}, 30080)})));
    return expect_answer("10.96.0.20", 80, "b", "the endpoint is back");
  });
}

TEST_CASE("proxy: a client with session affinity comes back to its endpoint") {
  in_every_mode([](const tested_mode& mode) -> result<void> {
    CHECK_RETURN(make_node({"10.244.1.3", "10.244.1.4"}));
    const named_server b{"10.244.1.2", 8080, "b"};
    const named_server c{"10.244.1.3", 8080, "c"};
    const named_server d{"10.244.1.4", 8080, "d"};
    OR_RETURN(auto table, open_mode(mode));
    auto serve = [&](const std::vector<endpoint>& endpoints) {
      auto sticky = web(endpoints, 30080);
      sticky.sticky_seconds = 600;
      return table->apply(only({sticky}));
    };
    auto stays = [](const char* at, std::uint16_t port, const std::string& with,
                    const char* what) -> result<void> {
      CHECK_RETURN(expect(with.size() == 1, "an endpoint answers"));
      for (int i = 0; i < 12; ++i)
        CHECK_RETURN(expect_answer(at, port, with, what));
      return {};
    };
    CHECK_RETURN(serve({{"10.244.1.2", 8080}, {"10.244.1.3", 8080}}));
    const auto mine = ask("10.96.0.20", 80);
    CHECK_RETURN(stays("10.96.0.20", 80, mine, "it stays"));
    CHECK_RETURN(serve({{"10.244.1.2", 8080}, {"10.244.1.3", 8080}, {"10.244.1.4", 8080}}));
    CHECK_RETURN(stays("10.96.0.20", 80, mine, "also when another one is added"));
    CHECK_RETURN(serve({{mine == "b" ? "10.244.1.3" : "10.244.1.2", 8080}, {"10.244.1.4", 8080}}));
    const auto next = ask("10.96.0.20", 80);
    CHECK_RETURN(expect(next != mine, "when it goes, another one answers"));
    CHECK_RETURN(stays("10.96.0.20", 80, next, "and stays"));
    return stays("10.244.1.2", 30080, ask("10.244.1.2", 30080), "the node port is sticky too");
  });
}

TEST_CASE("proxy: all endpoints and no others get connections") {
  in_every_mode([](const tested_mode& mode) -> result<void> {
    CHECK_RETURN(make_node());
    std::list<named_server> servers;
    std::vector<endpoint> endpoints;
    for (std::uint16_t port = 8000; port < 8021; ++port) { // some slots of nftables stay empty
      servers.emplace_back("10.244.1.2", port, std::to_string(port));
      endpoints.push_back({"10.244.1.2", port});
    }
    OR_RETURN(auto table, open_mode(mode));
    for (; endpoints.size() > 16; endpoints.erase(endpoints.begin(), endpoints.begin() + 4)) {
      CHECK_RETURN(table->apply(only({web(endpoints)})));
      std::set<std::string> wanted;
      for (const auto& one : endpoints)
        wanted.insert(std::to_string(one.port));
      std::set<std::string> heard;
      for (int i = 0; i < 400; ++i) // one is left out in fewer than a millionth of the runs
        heard.insert(ask("10.96.0.20", 80));
      CHECK_RETURN(expect(heard == wanted, "exactly the endpoints answer"));
    }
    return {};
  });
}

TEST_CASE("proxy: ways without an endpoint refuse or drop, and some are for few") {
  in_every_mode([](const tested_mode& mode) -> result<void> {
    CHECK_RETURN(make_node({"192.0.2.1"}));
    const named_server b{"10.244.1.2", 8080, "b"};
    const named_server itself{"192.0.2.1", 80, "itself"};
    OR_RETURN(auto table, open_mode(mode));
    auto serve = [&](way w) {
      auto route = web({});
      w.address = ip(w.address);
      w.port = 80;
      route.ways = {std::move(w)};
      return table->apply(only({route}));
    };
    const endpoint_set one{{ip("10.244.1.2"), 8080}};
    CHECK_RETURN(serve({.address = "10.96.0.20", .endpoints = {}, .drops = true}));
    CHECK_RETURN(expect_answer("10.96.0.20", 80, "silence", "others may have an endpoint"));
    CHECK_RETURN(serve({.address = "192.0.2.1", .endpoints = {}}));
    CHECK_RETURN(expect_answer("192.0.2.1", 80, "refused", "nobody has an endpoint"));
    CHECK_RETURN(serve({.address = "192.0.2.1", .endpoints = one}));
    CHECK_RETURN(expect_answer("192.0.2.1", 80, "b", "an external address"));
    CHECK_RETURN(serve({.address = "192.0.2.1", .endpoints = {{ip("192.0.2.1"), 80}}}));
    CHECK_RETURN(expect_answer("192.0.2.1", 80, "itself", "an address that is its own endpoint"));
    CHECK_RETURN(
      serve({.address = "192.0.2.1", .endpoints = one, .for_outside = true, .drops = true}));
    return expect_answer("192.0.2.1", 80, "itself", "this node is not outside");
  });
}

TEST_CASE("proxy: a load balancer that asks hears whether there are endpoints here") {
  in_every_mode([](const tested_mode& mode) -> result<void> {
    CHECK_RETURN(make_node());
    OR_RETURN(auto table, open_mode(mode));
    auto route = web({});
    for (std::size_t endpoints : {0U, 2U}) {
      route.health = {.port = 32000, .endpoints = endpoints};
      CHECK_RETURN(table->apply(only({route})));
      const test_socket s;
      s.call("10.244.1.2", 32000);
      s.say("GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n");
      const auto said = s.hear(MSG_WAITALL);
      CHECK_RETURN(expect(said.starts_with(endpoints == 0 ? "HTTP/1.1 503" : "HTTP/1.1 200"),
                          "said: " + said));
      CHECK_RETURN(
        expect(said.ends_with(R"({"service":{"namespace":"default","name":"web"},"localEndpoints":)"
                              + std::to_string(endpoints) + R"(,"serviceProxyHealthy":true})"),
               said));
    }
    CHECK_RETURN(table->apply(only({})));
    return expect_answer("10.244.1.2", 32000, "refused", "the port is closed with the Service");
  });
}

route_changes udp_web(const endpoint& to) {
  auto route = web({to}, 30080);
  route.over = protocol::udp;
  return only({route});
}

TEST_CASE("proxy: a UDP sender that keeps its port moves on with the endpoints") {
  in_every_mode([](const tested_mode& mode) -> result<void> {
    CHECK_RETURN(make_node({"10.244.1.3"}));
    OR_RETURN(auto table, open_mode(mode));
    CHECK_RETURN(table->apply(udp_web({"10.244.1.2", 5353})));
    const test_socket first{SOCK_DGRAM}, second{SOCK_DGRAM}, sender{SOCK_DGRAM}, other{SOCK_DGRAM};
    CHECK_RETURN(
      expect(first.serve("10.244.1.2", 5353) && second.serve("10.244.1.3", 5353), "bind"));
    sender.say_to("10.96.0.20", 80);
    CHECK_RETURN(expect(first.hear() == "x", "the first endpoint hears the sender"));
    other.say_to("10.244.1.3", 5353); // a flow of its own, not through the service
    CHECK_RETURN(expect(second.hear() == "x", "the second hears the other one"));
    CHECK_RETURN(table->apply(udp_web({"10.244.1.3", 5353})));
    sender.say_to("10.96.0.20", 80);
    CHECK_RETURN(expect(second.hear() == "x", "the second endpoint hears the sender"));
    table.reset();
    OR_RETURN(table, open_mode(mode));
    CHECK_RETURN(table->apply(udp_web({"10.244.1.2", 5353})));
    sender.say_to("10.96.0.20", 80);
    CHECK_RETURN(expect(first.hear() == "x", "also if the endpoint went during a restart"));
    OR_RETURN(auto others, host::forget_udp([](const host::udp_flow& flow) {
                return flow.destination == ip("10.244.1.3") && flow.port == 5353;
              }));
    return expect(others >= 1, "a flow that is none of the service's was left alone");
  });
}

TEST_CASE("proxy: who waits for a dead endpoint gets another, who has an answer stays") {
  in_every_mode([](const tested_mode& mode) -> result<void> {
    CHECK_RETURN(make_node());
    OR_RETURN(auto table, open_mode(mode));
    auto serve = [&](const test_socket& s, std::uint16_t port) -> result<void> {
      // It is silent while one connection waits to be accepted.
      CHECK_RETURN(expect(s.serve("10.244.1.2", port, 0), "bind"));
      return table->apply(only({web({{"10.244.1.2", port}})}));
    };
    const test_socket first, second, answered, waiting{SOCK_STREAM | SOCK_NONBLOCK};
    CHECK_RETURN(serve(first, 8080));
    CHECK_RETURN(expect(answered.call("10.96.0.20", 80) == 0 && first.is_called(),
                        "the first endpoint answers once"));
    waiting.call("10.96.0.20", 80);
    CHECK_RETURN(serve(second, 8081));
    CHECK_RETURN(expect(second.is_called(), "the connection that waited comes to the second"));
    answered.say("x");
    return expect(first.accepted().hear() == "x", "the other stays with the first");
  });
}

TEST_CASE("proxy: who sent UDP before there was an endpoint is heard afterwards") {
  in_every_mode([](const tested_mode& mode) -> result<void> {
    CHECK_RETURN(make_node());
    OR_RETURN(auto table, open_mode(mode));
    const test_socket server{SOCK_DGRAM}, sender{SOCK_DGRAM};
    CHECK_RETURN(expect(server.serve("10.244.1.2", 5353), "bind"));
    CHECK_RETURN(table->apply({.services = {}, .whole = true}));
    const std::vector<endpoint> places{{"10.96.0.20", 80}, {"10.244.1.2", 30080}};
    for (const auto& at : places)
      sender.say_to(at.ip, at.port); // nobody is there
    CHECK_RETURN(table->apply(udp_web({"10.244.1.2", 5353})));
    for (const auto& at : places) {
      sender.say_to(at.ip, at.port);
      CHECK_RETURN(expect(server.hear() == "x", "the endpoint hears the old sender at " + at.ip));
    }
    return {};
  });
}

} // namespace
} // namespace troupe::netd
