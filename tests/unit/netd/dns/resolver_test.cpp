#include "config/base/random.hpp"
#include "netd/dns/resolver.hpp"
#include "netd/dns/upstreams.hpp"

#include <doctest/doctest.h>

namespace troupe::dns {
namespace {

using type = record_type;
using texts = std::multiset<std::string>;
const std::string here = ".ns.svc.cluster.local";

api::event object(const std::string& title, const std::string& of, const std::string& rest) {
  auto body = R"({"apiVersion":"v1","kind":"Any","metadata":{"name":")" + title
              + R"(","namespace":"ns","labels":{"kubernetes.io/service-name":")" + of + "\"}},"
              + rest + "}";
  return {.of = std::make_shared<api::object>(*api::parse_object(share(body), revision{1}))};
}

struct cluster : resolver {
  cluster() : resolver({.address = "10.96.0.10"}, {}) {}

  void fill() {
    auto alias = [](const char* title, const std::string& to) {
      return object(title, "", R"("spec":{"type":"ExternalName","externalName":")" + to + "\"}");
    };
    const auto* headless = R"("spec":{"clusterIP":"None"})";
    const auto* members = R"("ports":[{"name":"pg","port":5432}],"endpoints":[
      {"addresses":["10.244.1.2"],"hostname":"db-0"},{"addresses":["10.244.1.3"]},
      {"addresses":["10.244.1.4"],"hostname":"db-2","conditions":{"ready":false}}])";
    names.apply(services_in(
      {object("web", "",
              R"("spec":{"clusterIP":"10.96.0.80","ports":[{"name":"http","port":80}]})"),
       object("both", "",
              R"("spec":{"clusterIP":"fd00:96::5","clusterIPs":["fd00:96::5","10.96.0.5"]})"),
       object("db", "", headless), object("empty", "", headless), object("six", "", headless),
       alias("inner", "web" + here), alias("outer", "www.test"), alias("circle", "circle" + here),
       alias("number", "192.0.2.1")},
      true));
    names.apply(slices_in({object("db-a", "db", members), object("db-b", "db", members),
                           object("web-a", "web", R"("endpoints":[{"addresses":["10.244.1.2"]}])"),
                           object("six-a", "six", R"("endpoints":[{"addresses":["fd00::1"]}])")},
                          true));
  }

  lookup ask(const std::string& about, type kind = type::a, duration now = 0s) {
    return begin(encode({.questions = {{*parse_name(about), kind}}}), transport::udp, now).value();
  }
};

texts data_of(const lookup& l) {
  texts out;
  auto sent = decode(encode(l.reply, l.limit)).value();
  for (const auto& r : sent.answers)
    out.insert(r.data);
  return out;
}

std::string ip(const std::string& text) { return packed_address(text); }
std::string host(const std::string& text) { return packed(*parse_name(text + here)); }
std::string srv(std::uint16_t port, const std::string& at) {
  return std::string{0, 0, 0, 100} + packed(port) + host(at);
}

TEST_CASE("dns: the names of a cluster") {
  struct row {
    std::string about;
    type kind;
    texts data;
    rcode code = rcode::no_error;
  };
  auto none = rcode::no_such_name;
  cluster c;
  CHECK(c.ask("web" + here).reply.code == rcode::server_failure);
  c.fill();
  for (const auto& r : std::vector<row>{
         {"WEB.ns.svc.Cluster.local", type::a, {ip("10.96.0.80")}},
         {"web" + here, type::aaaa, {}},
         {"both" + here, type::aaaa, {ip("fd00:96::5")}},
         {"both" + here, type::a, {ip("10.96.0.5")}},
         {"both" + here, type::srv, {srv(0, "both")}},
         {"5.0.96.10.in-addr.arpa", type::ptr, {host("both")}},
         {"nobody" + here, type::a, {}, none},
         {"web.ns" + here, type::a, {}, none},
         {"web" + here + ".lan", type::a, {}, none},
         {"www.web" + here, type::a, {}, none},
         {"ns.svc.cluster.local", type::a, {}},
         {"other.svc.cluster.local", type::a, {}, none},
         {"_http._tcp.web" + here, type::srv, {srv(80, "web")}},
         {"_http._udp.web" + here, type::srv, {}, none},
         {"_tcp.web" + here, type::srv, {}},
         {"10-244-1-2.web" + here, type::a, {ip("10.244.1.2")}},
         {"db" + here, type::a, {ip("10.244.1.2"), ip("10.244.1.3")}},
         {"db" + here, type::srv, {srv(5432, "db-0.db"), srv(5432, "10-244-1-3.db")}},
         {"db-0.db" + here, type::a, {ip("10.244.1.2")}},
         {"db-2.db" + here, type::a, {}, none},
         {"empty" + here, type::a, {}, none},
         {"six" + here, type::aaaa, {ip("fd00::1")}},
         {"six" + here, type::srv, {srv(0, "fd00--1.six")}},
         {"1.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.d.f.ip6.arpa",
          type::ptr,
          {host("fd00--1.six")}},
         {"80.0.96.10.in-addr.arpa", type::ptr, {host("web")}},
         {"2.1.244.10.in-addr.arpa", type::ptr, {host("db-0.db")}},
         {"1-2-3-4.ns.pod.cluster.local", type::a, {ip("1.2.3.4")}},
         {"1-2-3-400.ns.pod.cluster.local", type::a, {}, none},
         {"inner" + here, type::a, {host("web"), ip("10.96.0.80")}},
         {"inner" + here, type::cname, {host("web")}},
         {"number" + here, type::a, {ip("192.0.2.1")}},
         {"circle" + here, type::a, {}, rcode::server_failure},
         {"kube-dns.kube-system.svc.cluster.local", type::a, {ip("10.96.0.10")}},
         {"dns-version.cluster.local", type::txt, {"\0051.1.0"}},
         {"cluster.local", type::axfr, {}, rcode::refused}}) {
    CAPTURE(r.about);
    auto l = c.ask(r.about, r.kind);
    CHECK(!l.missing);
    CHECK(l.reply.code == r.code);
    CHECK(data_of(l) == r.data);
  }
  CHECK(c.ask("9.9.244.10.in-addr.arpa", type::ptr).missing);
  std::set<std::string> first;
  for (int i = 0; i < 20; ++i)
    first.insert(c.ask("db" + here).reply.answers.front().data);
  CHECK(first.size() == 2);
}

TEST_CASE("dns: a query makes no more records than its answer can hold") {
  std::string ports;
  std::string members;
  for (int i = 0; i < 250; ++i) {
    auto n = std::to_string(i + 1);
    ports += R"({"name":"p)" + n + R"(","port":)" + n + "},";
    members += R"({"addresses":["10.244.3.)" + n + R"("]},)";
  }
  ports.pop_back();
  members.pop_back();
  cluster c;
  c.fill();
  c.names.apply(slices_in(
    {object("many", "empty", R"("ports":[)" + ports + R"(],"endpoints":[)" + members + ']')},
    false));
  for (auto kind : {type::srv, type::a, type::any}) {
    auto l = c.ask("empty" + here, kind);
    CHECK(l.reply.answers.size() <= l.limit / 14 + 1);
    CHECK(decode(encode(l.reply, l.limit))->truncated);
  }
  auto over_tcp = [&](const std::string& about, type kind) {
    return c.begin(encode({.questions = {{*parse_name(about), kind}}}), transport::tcp, 0s)->reply;
  };
  CHECK(over_tcp("empty" + here, type::srv).answers.size() < 2000);
  CHECK(over_tcp("empty" + here, type::a).answers.size() == 250);
  CHECK(over_tcp("_p17._tcp.empty" + here, type::srv).answers.size() == 250);
  CHECK(over_tcp("10-244-3-9.empty" + here, type::srv).answers.size() == 250);
  std::set<std::string> ever; // clients that never ask over TCP still spread over all endpoints
  for (int i = 0; i < 100; ++i)
    ever.insert(c.ask("empty" + here).reply.answers.front().data);
  CHECK(ever.size() > 50);
}

TEST_CASE("dns: an externalName that is an address does not become that address's name") {
  cluster c;
  c.fill();
  c.names.apply(services_in(
    {object("a", "", R"("spec":{"type":"ExternalName","externalName":"10.96.0.80"})")}, false));
  CHECK(data_of(c.ask("80.0.96.10.in-addr.arpa", type::ptr)) == texts{host("web")});
}

TEST_CASE("dns: what is no proper query") {
  cluster c;
  auto code = [&](const std::string& bytes) {
    return decode(encode(c.begin(bytes, transport::udp, 0s)->reply))->code;
  };
  question q{{"a"}};
  CHECK(!c.begin("short", transport::udp, 0s));
  CHECK(!c.begin(encode({.is_response = true, .questions = {q}}), transport::udp, 0s));
  CHECK(code(encode({.questions = {q}}).substr(0, 14)) == rcode::format_error);
  CHECK(code(encode({.questions = {q, q}})) == rcode::format_error);
  CHECK(code(encode({.opcode = 5, .questions = {q}})) == rcode::not_implemented);
  CHECK(code(encode({.edns = extension{.version = 1}, .questions = {q}})) == rcode::bad_version);
  CHECK(belongs_to({.is_response = true, .questions = {q}}, {.questions = {q}}));
  CHECK(!belongs_to({.id = 1, .is_response = true, .questions = {q}}, {.questions = {q}}));
  CHECK(!belongs_to({.is_response = true, .questions = {question{{"b"}}}}, {.questions = {q}}));
}

TEST_CASE("dns: answers of others are kept for their time, and within the cache's size") {
  cluster c;
  c.fill();
  message found{.answers = {{{"www", "test"}, type::a, 900, ip("192.0.2.1")}}};
  c.remembered.put(cache_key(c.ask("outer" + here).missing.value()), found, 0s);
  CHECK(c.ask("outer" + here).reply.answers.size() == 2);
  CHECK(c.ask("WWW.test", type::a, 10s).reply.answers.at(0).ttl == 20);
  CHECK(c.ask("www.test", type::aaaa).missing);
  CHECK(c.ask("www.test", type::a, 30s).missing);

  cache small{{.bytes = 10'000}};
  small.put("failed", {.code = rcode::server_failure}, 0s);
  small.put("bare", {.code = rcode::no_such_name}, 0s);
  CHECK(small.entries() == 0);
  auto soa = c.names.authority(); // denials hold for 5 s
  soa.ttl = 900;
  small.put("denied", {.code = rcode::no_such_name, .authority = {soa}}, 0s);
  for (int i = 0; i < 200; ++i) {
    small.put(std::to_string(i), found, 0s);
    REQUIRE(small.get("denied", 4s));
  }
  CHECK(small.entries() < 50);
  CHECK(!small.get("denied", 5s));
}

TEST_CASE("dns: the longest domain says whom to ask, and who was silent comes last") {
  for (const char* bad : {"", "dns.test", "192.0.2.1:", "192.0.2.1:0", "192.0.2.1:70000"})
    CHECK(!parse_upstream(bad));
  auto a = *parse_upstream("2001:db8::1");
  auto b = *parse_upstream("[2001:db8::1]:54");
  CHECK(b == upstream{a.address, 54});
  upstreams all;
  all.set({"Corp"}, {b});
  CHECK(all.of({"xcorp"}).empty());
  all.set({}, {a, b});
  CHECK(all.of({"x", "corP"}) == std::vector{b});
  all.put_last(a);
  all.set({}, {a, b});
  CHECK(all.of({"x"}) == std::vector{b, a});
}

TEST_CASE("dns: after any changes the names are those of the last state") {
  random_source chance{21};
  auto some = [&] { return std::to_string(chance.below(4)); };
  cluster followed;
  followed.fill();
  followed.names.apply(changes<slice>{.whole = true});
  std::map<object_key, std::optional<slice>> state;
  for (int step = 0; step < 200; ++step) {
    object_key key{"ns", some()};
    auto& now = state[key] = std::nullopt;
    if (chance.chance(3, 4))
      now = slice{chance.chance(1, 2) ? "db" : "six", {}, {{"h" + some(), ip("10.0.0." + some())}}};
    followed.names.apply(changes<slice>{{{key, now}}});
    cluster fresh;
    fresh.fill();
    fresh.names.apply(changes<slice>{{state.begin(), state.end()}, true});
    for (const auto& about :
         {"db" + here, "h" + some() + ".six" + here, some() + ".0.0.10.in-addr.arpa"})
      REQUIRE(data_of(followed.ask(about, type::any)) == data_of(fresh.ask(about, type::any)));
  }
}

} // namespace
} // namespace troupe::dns
