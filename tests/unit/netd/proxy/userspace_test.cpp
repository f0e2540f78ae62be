// What only the user-space proxy does, with real packets.
#include "netd/proxy/userspace/keeper.hpp"
#include "netd/proxy/userspace/process.hpp"
#include "tests/unit/netd/proxy/spaces.hpp"

#include <csignal>
#include <filesystem>
#include <iterator>
#include <list>
#include <sstream>

namespace troupe::netd {
namespace {

/// This program is its own proxy.
[[gnu::constructor]] void run_as_proxy(int argc, char** argv) {
  if (argc == 2 && std::string_view{argv[1]} == userspace::process_kind.word)
    _exit(userspace::run_process());
}

/// A node's program.
struct proxied_node {
  std::unique_ptr<applier> keeper;

  result<void> start(const std::vector<service_route>& routes,
                     userspace::proxy_limits limits = {}) {
    OR_RETURN(keeper, userspace::open_keeper(packets::sample_options(tested_family),
                                             tested_data_dir, limits));
    return serve(routes);
  }
  result<void> serve(const std::vector<service_route>& routes) const {
    keeper->put("default/web", routes);
    return keeper->commit();
  }
};

void with_proxy(const std::function<result<void>(proxied_node&)>& body) {
  in_both_families([&]() -> result<void> {
    CHECK_RETURN(make_node());
    proxied_node node;
    return body(node);
  });
}

/// The children of this thread, the oldest first.
std::vector<pid_t> proxy_processes() {
  std::istringstream all{host::content_of("/proc/thread-self/children")};
  return {std::istream_iterator<pid_t>{all}, {}};
}

std::string proc_file(const std::string& name) {
  return "/proc/" + std::to_string(proxy_processes().back()) + '/' + name;
}

long proxy_descriptors() {
  return std::distance(std::filesystem::directory_iterator{proc_file("fd")}, {});
}

result<void> eventually(const std::function<bool()>& holds, const std::string& what) {
  for (int tries = 0; tries < 6000; ++tries, poll(nullptr, 0, 10))
    if (holds())
      return {};
  return failure{.message = what};
}

bool is_reset(const test_socket& s) { return s.hear().empty() && errno == ECONNRESET; }

/// Before or after `connect` has returned.
bool is_turned_away() {
  const test_socket s;
  const int error = s.call("10.96.0.20", 80);
  return error == 0 ? is_reset(s) : error == ECONNRESET;
}

service_route over_udp(service_route route) {
  route.over = protocol::udp;
  return route;
}

TEST_CASE("userspace: no connection fails while one endpoint answers") {
  with_proxy([](proxied_node& node) -> result<void> {
    const named_server living{"10.244.1.2", 8082, "living"};
    const test_socket silent, waiting;
    CHECK_RETURN(
      expect(silent.serve("10.244.1.2", 8081, 0) && waiting.call("10.244.1.2", 8081) == 0,
             "an endpoint whose queue is full"));
    const endpoint refusing{"10.244.1.2", 8080};
    const endpoint unrouted{"203.0.113.1", 8080};
    CHECK_RETURN(
      node.start({web({refusing, unrouted, {"10.244.1.2", 8081}, {"10.244.1.2", 8082}})}));
    for (int i = 0; i < 8; ++i)
      CHECK_RETURN(expect_answer("10.96.0.20", 80, "living", "another is tried"));
    // The Service's own address would be an endless circle.
    CHECK_RETURN(node.serve({web({refusing, {"10.96.0.20", 80}})}));
    return expect(is_turned_away(), "when all refuse, the client is reset");
  });
}

TEST_CASE("userspace: a slow reader holds the writer back; ends and resets are passed on") {
  with_proxy([](proxied_node& node) -> result<void> {
    const test_socket listener, client;
    CHECK_RETURN(node.start({web({{"10.244.1.2", 8080}})}));
    CHECK_RETURN(
      expect(listener.serve("10.244.1.2", 8080) && client.call("10.96.0.20", 80) == 0, "connect"));
    const auto served = listener.accepted();
    constexpr std::size_t too_much = 256U << 20U;
    std::string pattern;
    for (int i = 0; i < 251 * 257; ++i)
      pattern.push_back(static_cast<char>(i % 251));
    std::size_t sent = 0;
    for (pollfd room{client.get(), POLLOUT, 0}; sent < too_much && poll(&room, 1, 200) == 1;)
      sent += std::max(0L, send(room.fd, pattern.data() + sent % 251, 64'000, MSG_DONTWAIT));
    CHECK_RETURN(expect(sent < too_much, "the writer has to wait"));
    shutdown(client.get(), SHUT_WR);
    std::size_t got = 0;
    for (auto part = served.hear(); !part.empty(); got += part.size(), part = served.hear())
      CHECK_RETURN(expect(part == pattern.substr(got % 251, part.size()), "the same bytes"));
    CHECK_RETURN(expect(got == sent, "all bytes, and then the end"));
    served.say("answer");
    CHECK_RETURN(expect(client.hear() == "answer", "the other direction is still open"));

    const test_socket second;
    second.call("10.96.0.20", 80);
    second.say("never read");
    CHECK_RETURN(expect(listener.accepted().hear(MSG_PEEK) == "never read", "closed unread"));
    return expect(is_reset(second), "the endpoint's reset");
  });
}

TEST_CASE("userspace: the proxy outlives the node, and an old one ends with its last connection") {
  with_proxy([](proxied_node& node) -> result<void> {
    const named_server b{"10.244.1.2", 8080, "b"};
    CHECK_RETURN(node.start({web({{"10.244.1.2", 7070}})}));
    const auto old = proxy_processes().at(0);
    {
      const lasting_connection lasting;
      CHECK_RETURN(node.serve({web({{"10.244.1.2", 8080}})}));
      node.keeper.reset();
      CHECK_RETURN(expect_answer("10.96.0.20", 80, "b", "without a node"));
      CHECK_RETURN(node.start({web({{"10.244.1.2", 8080}}, 30080)}));
      CHECK_RETURN(expect_answer("10.244.1.2", 30080, "b", "a way that only the new proxy knows"));
      CHECK_RETURN(lasting.check());
    }
    int status = -1;
    CHECK_RETURN(
      eventually([&] { return waitpid(old, &status, WNOHANG) != 0; }, "the old one ends"));
    CHECK_RETURN(expect(status == 0, "by itself"));
    CHECK_RETURN(node.keeper->remove());
    return expect(proxy_processes().empty() && !node.keeper->exists(), "nothing stays");
  });
}

TEST_CASE("userspace: connections wait for a killed proxy's successor") {
  with_proxy([](proxied_node& node) -> result<void> {
    const named_server b{"10.244.1.2", 8080, "b"};
    CHECK_RETURN(node.start({web({{"10.244.1.2", 8080}})}));
    kill(proxy_processes().at(0), SIGKILL);
    CHECK_RETURN(expect(!node.keeper->verify(), "it is missed"));
    const test_socket client;
    CHECK_RETURN(expect(client.call("10.96.0.20", 80) == 0, "the node has kept the socket"));
    CHECK_RETURN(node.keeper->commit());
    CHECK_RETURN(expect(client.hear() == "b", "the next one serves it"));
    return node.keeper->verify();
  });
}

TEST_CASE("userspace: one client gets half of the connections, and has them back when they end") {
  with_proxy([](proxied_node& node) -> result<void> {
    CHECK_RETURN(node.start({web({{"10.244.1.2", 7070}})}, {.connections = 2}));
    const auto idle = proxy_descriptors() + 1; // it will ask the kernel about flows
    {
      const lasting_connection lasting;
      CHECK_RETURN(expect(is_turned_away(), "a second one"));
      CHECK_RETURN(lasting.check());
    }
    CHECK_RETURN(eventually([&] { return proxy_descriptors() == idle; }, "descriptors are closed"));
    const named_server b{"10.244.1.2", 7071, "b"};
    CHECK_RETURN(node.serve({web({{"10.244.1.2", 7071}})}));
    return expect_answer("10.96.0.20", 80, "b", "afterwards");
  });
}

TEST_CASE("userspace: UDP sessions are bounded, expire, and leave an endpoint that refuses") {
  with_proxy([](proxied_node& node) -> result<void> {
    const test_socket server{SOCK_DGRAM};
    CHECK_RETURN(expect(server.serve("10.244.1.2", 5353), "bind"));
    CHECK_RETURN(
      node.start({over_udp(web({{"10.244.1.2", 5353}}))}, {.sessions = 4, .session_seconds = 1}));
    const auto idle = proxy_descriptors() + 1; // it will ask the kernel about flows
    std::list<test_socket> clients;
    for (int i = 0; i < 12; ++i) {
      clients.emplace_back(SOCK_DGRAM).say_to("10.96.0.20", 80);
      CHECK_RETURN(expect(server.hear() == "x", "each client is heard"));
    }
    CHECK_RETURN(expect(proxy_descriptors() <= idle + 4, "at most 4 sessions"));
    CHECK_RETURN(eventually([&] { return proxy_descriptors() == idle; }, "they expire"));
    CHECK_RETURN(node.serve({over_udp(web({{"10.244.1.2", 5353}, {"10.244.1.2", 5354}}))}));
    for (const auto& one : clients) { // about half of them are first sent to the other
      const auto name = std::to_string(one.get());
      one.call("10.96.0.20", 80);
      bool heard = false;
      CHECK_RETURN(eventually(
        [&] {
          one.say(name);
          for (std::string text; !(text = server.hear(MSG_DONTWAIT)).empty();)
            heard = heard || text == name;
          return heard;
        },
        "it comes to the one that listens"));
    }
    return {};
  });
}

TEST_CASE("userspace: 10,000 Services need no descriptor of their own") {
  in_own_namespace([]() -> result<void> {
    CHECK_RETURN(make_node());
    const named_server b{"10.244.1.2", 8080, "b"};
    std::vector<service_route> routes(10'000, web({{"10.244.1.2", 8080}}));
    for (std::size_t i = 0; i < routes.size(); ++i)
      routes[i].ways[0].address = ip_range::parse("10.96.0.0/12")->address(i + 1);
    proxied_node node;
    CHECK_RETURN(node.start(routes));
    CHECK_RETURN(expect_answer(routes.back().ways[0].address, 80, "b", "the last"));
    return expect(proxy_descriptors() < 20, std::to_string(proxy_descriptors()) + " are open");
  });
}

} // namespace
} // namespace troupe::netd
