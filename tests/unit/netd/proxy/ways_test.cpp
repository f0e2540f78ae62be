// What clients meet: who answers, who goes on answering, and who is refused.
#include "netd/host/conntrack.hpp"
#include "netd/proxy/modes.hpp"
#include "tests/unit/netd/proxy/spaces.hpp"

#include <array>
#include <fcntl.h>
#include <list>
#include <poll.h>
#include <thread>

namespace troupe::netd {
namespace {

/// Which of the two endpoints answers.
std::string ask(const char* ip, std::uint16_t port) {
  tcp_socket s;
  auto to = address(ip, port);
  timeval deadline{.tv_sec = 1, .tv_usec = 0};
  setsockopt(s.fd, SOL_SOCKET, SO_SNDTIMEO, &deadline, sizeof(deadline));
  if (connect(s.fd, reinterpret_cast<sockaddr*>(&to), sizeof(to)) != 0)
    return errno == ECONNREFUSED ? "refused" : "silence";
  sockaddr_in peer{};
  socklen_t size = sizeof(peer);
  char byte = 0;
  (void)recv(s.fd, &byte, 1, 0);
  getpeername(s.fd, reinterpret_cast<sockaddr*>(&peer), &size);
  return {byte};
}

/// Answers every connection with one letter.
struct letter_server {
  tcp_socket listener;
  std::thread thread;
  letter_server(const char* ip, std::uint16_t port, char letter) {
    auto at = address(ip, port);
    (void)bind(listener.fd, reinterpret_cast<sockaddr*>(&at), sizeof(at));
    (void)listen(listener.fd, 64);
    thread = std::thread{[this, letter] {
      for (;;) {
        int c = accept4(listener.fd, nullptr, nullptr, SOCK_CLOEXEC);
        if (c < 0)
          return;
        (void)send(c, &letter, 1, MSG_NOSIGNAL);
        close(c);
      }
    }};
  }
  letter_server(const letter_server&) = delete;
  letter_server& operator=(const letter_server&) = delete;
  ~letter_server() {
    shutdown(listener.fd, SHUT_RDWR);
    thread.join();
  }
};

/// A UDP socket bound there, which says what it is sent.
struct udp_socket {
  int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  udp_socket(const char* ip, std::uint16_t port) {
    auto at = address(ip, port);
    timeval deadline{.tv_sec = 0, .tv_usec = 300'000};
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &deadline, sizeof(deadline));
    (void)bind(fd, reinterpret_cast<sockaddr*>(&at), sizeof(at));
  }
  udp_socket(const udp_socket&) = delete;
  udp_socket& operator=(const udp_socket&) = delete;
  ~udp_socket() { close(fd); }
  void send(const char* ip, std::uint16_t port) const {
    auto to = address(ip, port);
    (void)sendto(fd, "x", 1, 0, reinterpret_cast<sockaddr*>(&to), sizeof(to));
  }
  bool heard() const {
    char byte = 0;
    return recv(fd, &byte, 1, 0) == 1;
  }
};

TEST_CASE("nftables table: a client with session affinity comes back to its endpoint") {
  if (skipped_without_root())
    return;
  CHECK(in_own_namespace([]() -> result<void> {
    CHECK_RETURN(host::set_up("lo"));
    CHECK_RETURN(host::create_bridge("br0", "10.244.1.2/8"));
    for (auto more : {"10.244.1.3/8", "10.244.1.4/8"})
      CHECK_RETURN(host::add_address("br0", more));
    letter_server b{"10.244.1.2", 8080, 'b'};
    letter_server c{"10.244.1.3", 8080, 'c'};
    letter_server d{"10.244.1.4", 8080, 'd'};
    OR_RETURN(auto table, open_proxy({.families = {options}}));
    auto sticky = web({{"10.244.1.2", 8080}, {"10.244.1.3", 8080}}, 30080);
    sticky.sticky_seconds = 600;
    CHECK_RETURN(table->apply(only({sticky})));
    auto mine = ask("10.96.0.20", 80);
    auto stays = [&] {
      for (int i = 0; i < 12; ++i)
        if (ask("10.96.0.20", 80) != mine)
          return false;
      return true;
    };
    CHECK_RETURN(expect(mine == "b" || mine == "c", "an endpoint answers"));
    CHECK_RETURN(expect(stays(), "it stays the same"));
    auto more = web({{"10.244.1.2", 8080}, {"10.244.1.3", 8080}, {"10.244.1.4", 8080}}, 30080);
    more.sticky_seconds = 600;
    CHECK_RETURN(table->apply(only({more})));
    CHECK_RETURN(expect(stays(), "also when another one is added"));
    auto fewer =
      web({{mine == "b" ? "10.244.1.3" : "10.244.1.2", 8080}, {"10.244.1.4", 8080}}, 30080);
    fewer.sticky_seconds = 600;
    CHECK_RETURN(table->apply(only({fewer})));
    auto before = std::exchange(mine, ask("10.96.0.20", 80));
    CHECK_RETURN(expect(mine != before && mine.size() == 1, "when it goes, another one answers"));
    CHECK_RETURN(expect(stays(), "and stays"));
    auto by_port = ask("10.244.1.2", 30080);
    for (int i = 0; i < 12; ++i)
      CHECK_RETURN(expect(ask("10.244.1.2", 30080) == by_port, "the node port is sticky, too"));
    return {};
  }));
}

TEST_CASE("nftables table: where slots are empty, all endpoints and no others get connections") {
  if (skipped_without_root())
    return;
  CHECK(in_own_namespace([]() -> result<void> {
    CHECK_RETURN(host::set_up("lo"));
    CHECK_RETURN(host::create_bridge("br0", "10.244.1.2/8"));
    std::list<letter_server> servers;
    auto route = web({});
    auto& set = route.ways[0].endpoints;
    for (std::uint16_t letter = 'a'; letter < 'a' + 21; ++letter) {
      servers.emplace_back("10.244.1.2", letter, static_cast<char>(letter));
      set.insert({"10.244.1.2", letter});
    }
    OR_RETURN(auto table, open_proxy({.families = {options}}));
    while (set.size() > 16) {
      CHECK_RETURN(table->apply(only({route})));
      endpoint_set heard;
      for (int i = 0; i < 500; ++i) { // one is left out in fewer than a millionth of the runs
        const auto said = ask("10.96.0.20", 80);
        CHECK_RETURN(expect(said.size() == 1, "each connection is answered"));
        heard.insert({"10.244.1.2", static_cast<std::uint16_t>(said[0])});
      }
      CHECK_RETURN(expect(heard == set, "exactly the endpoints answer"));
      set.erase(set.sorted().front());
      set.erase(set.sorted().front());
    }
    return {};
  }));
}

TEST_CASE("nftables table: ways without an endpoint refuse or drop, and some are for few") {
  if (skipped_without_root())
    return;
  CHECK(in_own_namespace([]() -> result<void> {
    CHECK_RETURN(host::set_up("lo"));
    CHECK_RETURN(host::create_bridge("br0", "10.244.1.2/8"));
    CHECK_RETURN(host::add_address("br0", "192.0.2.1/32"));
    letter_server b{"10.244.1.2", 8080, 'b'};
    OR_RETURN(auto table, open_proxy({.families = {options}}));
    auto with = [](way w) {
      auto route = web({});
      w.port = 80;
      route.ways = {std::move(w)};
      return only({route});
    };
    const std::vector<endpoint> one{{"10.244.1.2", 8080}};
    CHECK_RETURN(table->apply(with({.address = "10.96.0.20", .endpoints = {}, .drops = true})));
    CHECK_RETURN(expect(ask("10.96.0.20", 80) == "silence", "others may have an endpoint"));
    CHECK_RETURN(table->apply(with({.address = "192.0.2.1", .endpoints = {}})));
    CHECK_RETURN(expect(ask("192.0.2.1", 80) == "refused", "nobody has an endpoint"));
    CHECK_RETURN(table->apply(with({.address = "192.0.2.1", .endpoints = one})));
    CHECK_RETURN(expect(ask("192.0.2.1", 80) == "b", "an external address is served"));
    CHECK_RETURN(
      table->apply(with({.address = "192.0.2.1", .endpoints = one, .for_outside = true})));
    return expect(ask("192.0.2.1", 80) != "b", "this node is not outside");
  }));
}

TEST_CASE("nftables table: a load balancer that asks hears whether there are endpoints here") {
  if (skipped_without_root())
    return;
  CHECK(in_own_namespace([]() -> result<void> {
    CHECK_RETURN(host::set_up("lo"));
    OR_RETURN(auto table, open_proxy({.families = {options}}));
    auto heard = [] {
      tcp_socket s;
      auto to = address("127.0.0.1", 32000);
      if (connect(s.fd, reinterpret_cast<sockaddr*>(&to), sizeof(to)) != 0)
        return std::string{"refused"};
      std::string request = "GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n";
      (void)send(s.fd, request.data(), request.size(), MSG_NOSIGNAL);
      std::string answer(1024, '\0');
      auto n = recv(s.fd, answer.data(), answer.size(), MSG_WAITALL);
      return answer.substr(0, n < 0 ? 0 : static_cast<std::size_t>(n));
    };
    auto route = web({});
    for (std::size_t endpoints : {0U, 2U}) {
      route.health = {.port = 32000, .endpoints = endpoints};
      CHECK_RETURN(table->apply(only({route})));
      auto said = heard();
      CHECK_RETURN(
        expect(said.starts_with(endpoints == 0 ? "HTTP/1.1 503" : "HTTP/1.1 200"), said.c_str()));
      CHECK_RETURN(
        expect(said.ends_with(R"({"service":{"namespace":"default","name":"web"},"localEndpoints":)"
                              + std::to_string(endpoints) + R"(,"serviceProxyHealthy":true})"),
               said.c_str()));
    }
    CHECK_RETURN(table->apply(only({})));
    return expect(heard() == "refused", "the port is closed with the Service");
  }));
}

TEST_CASE("nftables table: a UDP sender that keeps its port moves on with the endpoints") {
  if (skipped_without_root())
    return;
  CHECK(in_own_namespace([]() -> result<void> {
    CHECK_RETURN(host::set_up("lo"));
    CHECK_RETURN(host::create_bridge("br0", "10.244.1.2/8"));
    CHECK_RETURN(host::add_address("br0", "10.244.1.3/8"));
    OR_RETURN(auto table, open_proxy({.families = {options}}));
    auto dns = web({{"10.244.1.2", 5353}});
    dns.over = protocol::udp;
    CHECK_RETURN(table->apply(only({dns})));
    udp_socket first("10.244.1.2", 5353);
    udp_socket second("10.244.1.3", 5353);
    udp_socket sender("10.244.1.2", 40000);
    udp_socket other("10.244.1.2", 40001);
    sender.send("10.96.0.20", 80);
    CHECK_RETURN(expect(first.heard(), "the first endpoint hears the sender"));
    other.send("10.244.1.3", 5353); // a flow of its own, not through the service
    CHECK_RETURN(expect(second.heard(), "the second hears the other one"));
    dns.ways[0].endpoints = {{"10.244.1.3", 5353}};
    CHECK_RETURN(table->apply(only({dns})));
    sender.send("10.96.0.20", 80);
    CHECK_RETURN(expect(second.heard(), "the second endpoint hears the sender"));
    OR_RETURN(auto others, host::forget_udp([](const host::udp_flow& flow) {
                return flow.destination == "10.244.1.3" && flow.port == 5353;
              }));
    return expect(others == 1, "a flow that is none of the service's was left alone");
  }));
}

TEST_CASE("nftables table: who waits for a dead endpoint gets another, who has an answer stays") {
  if (skipped_without_root())
    return;
  CHECK(in_own_namespace([]() -> result<void> {
    CHECK_RETURN(host::set_up("lo"));
    CHECK_RETURN(host::create_bridge("br0", "10.244.1.2/8"));
    OR_RETURN(auto table, open_proxy({.families = {options}}));
    auto serve = [&](const tcp_socket& s, std::uint16_t port) -> result<void> {
      auto at = address("10.244.1.2", port);
      CHECK_RETURN(expect(bind(s.fd, reinterpret_cast<sockaddr*>(&at), sizeof(at)) == 0, "bind"));
      listen(s.fd, 0); // silent while one connection waits to be accepted
      return table->apply(only({web({{"10.244.1.2", port}})}));
    };
    auto hears = [](int fd) {
      pollfd one{.fd = fd, .events = POLLIN, .revents = 0};
      return poll(&one, 1, 30'000) == 1;
    };
    auto call = [](const tcp_socket& s) {
      auto to = address("10.96.0.20", 80);
      return connect(s.fd, reinterpret_cast<sockaddr*>(&to), sizeof(to)) == 0;
    };
    tcp_socket first, second, answered, waiting;
    CHECK_RETURN(serve(first, 8080));
    CHECK_RETURN(expect(call(answered) && hears(first.fd), "the first endpoint answers once"));
    fcntl(waiting.fd, F_SETFL, O_NONBLOCK);
    call(waiting);
    CHECK_RETURN(serve(second, 8081));
    CHECK_RETURN(expect(hears(second.fd), "the connection that waited comes to the second"));
    send(answered.fd, "x", 1, MSG_NOSIGNAL);
    return expect(hears(accept(first.fd, nullptr, nullptr)), "the other stays with the first");
  }));
}

TEST_CASE("nftables table: who sent UDP before there was an endpoint is heard afterwards") {
  if (skipped_without_root())
    return;
  for (auto [ip, port] :
       {std::pair{"10.96.0.20", std::uint16_t{80}}, {"10.244.1.2", std::uint16_t{30080}}})
    CHECK(in_own_namespace([ip = ip, port = port]() -> result<void> {
      CHECK_RETURN(host::set_up("lo"));
      CHECK_RETURN(host::create_bridge("br0", "10.244.1.2/8"));
      OR_RETURN(auto table, open_proxy({.families = {options}}));
      udp_socket server("10.244.1.2", 5353);
      udp_socket sender("10.244.1.2", 40000);
      CHECK_RETURN(table->apply({.services = {}, .whole = true}));
      sender.send(ip, port); // nobody is there
      sender.send(ip, port);
      auto dns = web({{"10.244.1.2", 5353}}, 30080);
      dns.over = protocol::udp;
      CHECK_RETURN(table->apply(only({dns})));
      sender.send(ip, port);
      sender.send(ip, port); // the first may only fetch the refusal of those before
      return expect(server.heard(), "the endpoint hears the old sender");
    }));
}

} // namespace
} // namespace troupe::netd
