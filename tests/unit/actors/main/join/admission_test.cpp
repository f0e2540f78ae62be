#include "actors/main/join/fitness.hpp"
#include "actors/main/join/holder.hpp"
#include "config/base/dns_names.hpp"
#include "config/base/random.hpp"
#include "config/codec/base64.hpp"

#include <doctest/doctest.h>

#include <map>

using namespace troupe;

TEST_CASE("join: host names that can and cannot name a machine") {
  for (const auto* good : {"a", "w1.east.example", "0", "localhost-2"})
    CHECK(join::check_host_name(good));
  for (const std::string bad :
       {"", "old_box", "localhost", "localhost.localdomain", "(none)", "a..b", "a.-b", "a-"})
    CHECK(join::check_host_name(bad).error().message.find('"' + bad + '"') != std::string::npos);
}

TEST_CASE("join: a fitted name fits, is a name, and is nobody else's") {
  random_source random{7};
  std::map<std::string, std::string> whose;
  for (int i = 0; i < 5000; ++i) {
    std::string name(random.below(60) + 1, 'a');
    for (auto parts = random.below(60); parts > 0; --parts)
      name += std::string{"-."[random.below(2)]} + std::to_string(random.below(30));
    const auto fitted = fitted_name(name, 63);
    REQUIRE((fitted.size() <= 63 && is_member_name(fitted)));
    REQUIRE((name.size() > 63 || fitted == name));
    REQUIRE(whose.try_emplace(fitted, name).first->second == name);
  }
}

TEST_CASE("join: the longest name gets a certificate") {
  const instant now{1'800'000'000s};
  const auto subject = pki::master_subject(std::string(253, 'a'));
  CHECK(pki::authority::generate("ca", now)->issue(subject, now)->cert.who() == subject.who);
}

TEST_CASE("join: the address that a machine takes") {
  const host::surroundings::address nat{"10.0.2.15", "eth0"};
  const host::surroundings::address lan{"192.168.56.10", "eth1"};
  const host::surroundings::address other{"192.168.9.9", "eth2"};
  const host::surroundings::address docker{"172.17.0.1", "docker0"};
  auto chosen = [](std::vector<host::surroundings::address> all, const char* routed,
                   const char* interface = "") {
    return join::choose_address({.addresses = std::move(all)}, routed, interface).value_or("none");
  };
  CHECK(chosen({lan, other}, "192.168.9.9") == other.is);
  CHECK(chosen({nat, docker, lan}, "10.0.2.15") == lan.is);
  CHECK(chosen({nat, docker}, "10.0.2.15") == nat.is);
  CHECK(chosen({{"127.0.0.1", "lo"}, docker, lan, {"fe80::1%eth1", "eth1"}}, "") == lan.is);
  CHECK(chosen({lan, other}, "") == "none");
  CHECK(chosen({docker}, "") == "none");
  CHECK(chosen({lan, other}, "192.168.56.10", "eth2") == other.is);
  CHECK(chosen({lan}, "192.168.56.10", "eth7") == "none");
}

TEST_CASE("join: ranges that collide are avoided, and found again in a snapshot") {
  const settings::networks usual;
  const std::vector<host::surroundings> crowded{
    {.addresses = {{"10.100.7.11", "eth0"}}},
    {.name_servers = {"10.244.0.53"}},
    {.routes = {{"10.0.0.0/8", "eth0"}}},
    {.routes = {{"10.97.0.0/16", "tun0", true}, {"10.43.1.0/24", "tun0", true}}}};
  for (const auto& here : crowded) {
    CHECK(!join::check_ranges(usual, here, ""));
    const auto free = join::avoid_collisions(usual, here);
    CHECK(join::check_ranges(free, here, ""));
    const auto base = [](const std::string& range) { return range.substr(0, range.find('/') - 1); };
    const std::map<std::string, std::string> kept{{"clusterCIDR", free.pod_cidr},
                                                  {"clusterDNS", free.dns_address},
                                                  {"serviceClusterIPRange", free.service_cidr}};
    CHECK(join::ranges_holding(base(free.service_cidr) + "1", base(free.pod_cidr) + "0/24")
          == kept);
  }
  const host::surroundings summary{
    .routes = {{"10.0.0.0/8", "tun0", true}, {"0.0.0.0/1", "tun0", true}}};
  CHECK(join::check_ranges(usual, summary, ""));
  CHECK(join::avoid_collisions(usual, summary).pod_cidr == "172.28.0.0/16");
  CHECK(join::avoid_collisions(usual, {}).service_cidr == usual.service_cidr);
}

TEST_CASE("join: a founder with nothing but IPv6 takes such ranges, and they may collide too") {
  const settings::networks usual;
  const host::surroundings six{
    .addresses = {{"127.0.0.1", "lo"}, {"172.17.0.1", "docker0"}, {"fd00:10:96::7", "eth0"}}};
  CHECK(join::founding_family(usual, six) == ip_family::v6);
  CHECK(join::founding_family(usual, {.addresses = {{"fd00::7", "eth0"}, {"10.0.0.7", "eth0"}}})
        == ip_family::v4);
  CHECK(join::choose_address(six, "", "", ip_family::v6).value_or("") == "fd00:10:96::7");
  CHECK(join::ranges_for(usual, "10.0.0.7") == usual);
  const auto net = join::ranges_for(usual, "fd00::7");
  CHECK(join::ranges_holding("fd00:10:96::1", "").at("clusterDNS") == net.dns_address);
  CHECK(!join::check_ranges(net, six, ""));
  auto both = usual;
  both.second_pod_cidr = net.pod_cidr;
  CHECK(join::check_ranges(both, {.routes = {{"::/0", "eth0", true}}}, ""));
  CHECK(!join::check_ranges(both, {.routes = {{"fd00:10:244:3::/64", "eth0"}}}, ""));
}

TEST_CASE("join: whose a Node is") {
  using join::holding;
  const join::claim starting{"m", 0, "new"};
  const join::claim running{"m", 5, "mine"};
  CHECK(join::judge_claim(std::nullopt, running) == holding::free);
  CHECK(join::judge_claim(running, running) == holding::held);
  CHECK(join::judge_claim(running, starting) == holding::free);
  CHECK(join::judge_claim(join::claim{"other", 1, "x"}, starting) == holding::replaced);
  CHECK(join::judge_claim(join::claim{"m", 6, "x"}, running) == holding::copied);
  CHECK(join::judge_claim(join::claim{"m", 4, "x"}, running)
        == holding::free); // a restored snapshot
}

TEST_CASE("join: a Node's name and address are not given to another machine") {
  const auto nodes = join::read_nodes(
    R"({"items":[{"metadata":{"annotations":{"troupe.io/machine":")"
    + join::claim_text({join::machine_of("s"), 1, "r"})
    + R"("},"name":"held"},"status":{"addresses":[{"address":"10.0.0.5","type":"InternalIP"}],"daemonEndpoints":{"kubeletEndpoint":{"Port":10250}}}},)"
      R"({"metadata":{"name":"old"},"status":{"nodeInfo":{"kubeletVersion":"v1"}}},{"metadata":{"name":"prepared"}}]})");
  REQUIRE(nodes.size() == 3);
  auto admits = [&](const join::request& r, bool former_key = false, bool linked = false) {
    return join::check_place(r, former_key, nodes, {{.name = "held", .linked = linked}}, {})
      .has_value();
  };
  CHECK(admits({.name = "held", .secret = "s"}));
  CHECK(!admits({.name = "held", .secret = "t"}, true));
  CHECK(!admits({.name = "old"}));
  CHECK(admits({.name = "old"}, true));
  CHECK(admits({.name = "prepared"}));
  CHECK(admits({.name = "new", .address = "10.0.0.5", .port = 10250}));
  CHECK(!admits({.name = "new", .address = "10.0.0.5", .port = 10250}, false, true));
  CHECK(admits({.name = "new", .address = "10.0.0.5", .port = 10251}, false, true));
}

TEST_CASE("join: only the key of that node's certificate shows that it was here") {
  const instant now{1'800'000'000s};
  const auto ca = *pki::authority::generate("ca", now);
  auto shows = [&](const pki::credential& old, const pki::key& signer) {
    join::request r{
      .name = "n1", .certificate_request = "request", .former_certificate = old.cert.to_pem()};
    r.former_signature = codec::to_base64(*signer.sign(join::former_key_text(r)));
    return join::shows_former_key(r, ca.cert());
  };
  const auto own = *ca.issue(pki::node_subject("n1"), now);
  const auto other = *ca.issue(pki::node_subject("n2"), now);
  const auto foreign = *pki::authority::generate("ca", now)->issue(pki::node_subject("n1"), now);
  CHECK(shows(own, own.secret));
  CHECK(!shows(own, other.secret));
  CHECK(!shows(other, other.secret));
  CHECK(!shows(foreign, foreign.secret));
}
