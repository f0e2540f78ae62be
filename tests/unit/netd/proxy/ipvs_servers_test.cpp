// IPVS' virtual servers as values, and as the bytes that the kernel gets.
#include "config/base/random.hpp"
#include "netd/proxy/ipvs/messages.hpp"
#include "tests/unit/netd/proxy/fake_ipvs.hpp"

#include <doctest/doctest.h>

namespace troupe::netd::ipvs {
namespace {

/// A node's process with its kernel. Whoever gets new connections has one, until `end_connections`.
struct director {
  explicit director(const std::string& by) : scheduler(by), wanted(by) {}

  void put(const std::string& place, const endpoint_set& to) {
    ways[place] = to;
    marks[place] = wanted.put(place, place.starts_with("udp") ? protocol::udp : protocol::tcp, to);
  }
  /// True: somebody has changed something.
  bool look() {
    bool differs = false;
    for (const auto mark : wanted.marks())
      if (!tables.all.contains(mark))
        differs |= wanted.seen(mark, nullptr);
    for (const auto& [mark, server] : tables.all)
      differs |= wanted.seen(mark, &server);
    return differs;
  }
  void restart() {
    wanted = servers{scheduler};
    look();
    for (const auto& [place, mark] : marks)
      wanted.inherit(place, mark);
    for (const auto& [place, to] : ways)
      put(place, endpoint_set{to});
    look();
  }
  void commit() {
    const auto before = tables.all;
    const auto steps = wanted.take_steps();
    for (const auto& one : steps.before)
      REQUIRE(tables.perform(one, scheduler));
    for (const auto& [place, to] : ways) // when the rules change, all that they lead to is there
      REQUIRE(tables.serving(marks.at(place)) == to);
    for (const auto& one : steps.after)
      REQUIRE(tables.perform(one, scheduler));
    for (const auto& [mark, server] : before)
      for (const auto& real : server.reals)
        if (real.connections != 0 && (mark & udp_bit) == 0)
          REQUIRE(std::ranges::count(tables.all.at(mark).reals, real.at, &real_server::at) == 1);
    for (auto& [mark, server] : tables.all)
      for (auto& real : server.reals)
        real.connections += real.weight;
  }
  void end_connections() {
    for (auto& [mark, server] : tables.all)
      for (auto& real : server.reals)
        real.connections = 0;
  }
  std::size_t resting_in(std::uint32_t mark) const {
    return mark == 0 ? 0 : tables.all.at(mark).reals.size() - tables.serving(mark).size();
  }

  std::string scheduler;
  servers wanted;
  fake_tables tables;
  std::map<std::string, endpoint_set> ways;
  std::map<std::string, std::uint32_t> marks;
};

endpoint real_number(std::uint64_t n) { return {"10.244.1." + std::to_string(n), 8080}; }

void change_a_way(director& d, random_source& random) {
  const auto place = (random.chance(1, 3) ? "udp " : "tcp ") + std::to_string(random.below(3));
  auto to = random.chance(1, 6) ? endpoint_set{} : d.ways[place];
  for (auto n = random.below(4); n > 0; --n)
    random.chance(1, 2) ? to.insert(real_number(random.below(6)))
                        : to.erase(real_number(random.below(6)));
  d.put(place, to);
}

TEST_CASE("ipvs servers: changes and restarts cut no connection, and leave nothing behind") {
  for (const std::string scheduler : {"rr", "sh", "dh"})
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
      CAPTURE(scheduler);
      CAPTURE(seed);
      random_source random{seed};
      director d{scheduler};
      for (int round = 0; round < 60; ++round) {
        for (auto n = random.below(3); n > 0; --n)
          change_a_way(d, random);
        if (random.chance(1, 8))
          d.restart();
        d.commit();
        for (const auto& [place, mark] : d.marks)
          if (scheduler == "dh" || place.starts_with("udp"))
            REQUIRE(d.resting_in(mark) == 0);
        if (random.chance(1, 4))
          d.end_connections();
        REQUIRE_FALSE(d.look());
        d.commit();
      }
      d.end_connections();
      d.look();
      d.commit();
      std::erase_if(d.marks, [](const auto& one) { return one.second == 0; });
      CHECK(d.tables.all.size() == d.marks.size());
      for (const auto& [place, mark] : d.marks)
        CHECK(d.resting_in(mark) == 0);
      d.tables.written = 0;
      d.restart();
      d.commit();
      CHECK(d.tables.written == 0);
    }
}

TEST_CASE("ipvs servers: one endpoint among 2000 costs one step") {
  director d{"rr"};
  endpoint_set all;
  for (std::uint16_t port = 1; port <= 2000; ++port)
    all.insert({"10.244.1.2", port});
  const auto mark = d.wanted.put("tcp", protocol::tcp, all);
  CHECK(d.wanted.take_steps().before.size() == 2001);
  all.erase({"10.244.1.2", 7});
  CHECK(d.wanted.put("tcp", protocol::tcp, all) == mark);
  CHECK(d.wanted.take_steps().before
        == std::vector<step>{{step::set_real, mark, {"10.244.1.2", 7}}});
}

TEST_CASE("ipvs servers: whatever somebody changes is noticed and restored") {
  using meddling = void (*)(fake_tables&, virtual_server&);
  for (const meddling meddle : std::initializer_list<meddling>{
         [](fake_tables&t, virtual_server&) { t.all.clear(); },
         [](fake_tables&t, virtual_server&s) { t.all[own_mark | 77] = s; },
         [](fake_tables&, virtual_server&s) { s.scheduler = "lc"; },
         [](fake_tables&, virtual_server&s) { s.flags = 1; },
         [](fake_tables&, virtual_server&s) { s.reals.pop_back(); },
         [](fake_tables&, virtual_server&s) { s.reals[0].weight = 0; },
         [](fake_tables&, virtual_server&s) { s.reals[0].weight = 9; },
         [](fake_tables&, virtual_server&s) { s.reals[0].plain = false; },
         [](fake_tables&, virtual_server&s) {
           s.reals.push_back({real_number(9), 1});
         }}) {
    director d{"rr"};
    d.put("tcp", {real_number(1), real_number(2)});
    d.commit();
    d.end_connections();
    const auto right = d.tables.all;
    meddle(d.tables, d.tables.all.begin()->second);
    CHECK(d.look());
    for (int round = 0; round < 2; ++round) { // what was added by hand drains first
      d.commit();
      d.end_connections();
      CHECK_FALSE(d.look());
    }
    CHECK(d.tables.all == right);
  }
}

TEST_CASE("ipvs servers: a mark that the old rules set goes to no other way") {
  servers s{"rr"};
  s.inherit("old", own_mark | 1);
  CHECK(s.put("new", protocol::tcp, {real_number(1)}) == (own_mark | 2));
}

std::string from_hex(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); i += text[i] == ' ' ? 1 : 2)
    if (text[i] != ' ')
      out.push_back(static_cast<char>(std::stoi(std::string{text.substr(i, 2)}, nullptr, 16)));
  return out;
}

// By the enumerations of linux/ip_vs.h, little-endian: a length, a type, the content.
TEST_CASE("ipvs messages: each step has the attributes that the kernel requires") {
  const std::string name4 = "0600 0100 0200 0000  0800 0500 07000054 "; // family, mark
  const std::string name6 = "0600 0100 0a00 0000  0800 0500 07000054 ";
  const std::string real4 = "1400 0100 0af40102 00000000 00000000 00000000 " // address
                            "0600 0200 1f90 0000  0600 0b00 0200 0000 ";     // port, family
  const std::string real6 = "1400 0100 fd000000 00000000 00000000 00000002 "
                            "0600 0200 1f90 0000  0600 0b00 0a00 0000 ";
  const auto nat = [](const std::string& weight) { // method, weight, two thresholds
    return "0800 0300 00000000  0800 0400 " + weight + " 0800 0500 00000000  0800 0600 00000000";
  };
  const auto sent = [](step::kind does, const std::string& ip, const char* scheduler = "rr") {
    return message_for({does, own_mark | 7, {ip, 8080}, does == step::add_real ? 1U : 0U},
                       family_of(ip), scheduler);
  };
  CHECK(sent(step::add_server, "10.244.1.2") // scheduler, flags, timeout, netmask
        == from_hex("01010000 3800 0180" + name4 + "0700 0600 72720000  0c00 0700 00000000 ffffffff"
                    + "0800 0800 00000000  0800 0900 ffffffff"));
  CHECK(sent(step::set_server, "fd00::2", "sh")
        == from_hex("02010000 3800 0180" + name6 + "0700 0600 73680000  0c00 0700 08000000 ffffffff"
                    + "0800 0800 00000000  0800 0900 80000000"));
  CHECK(sent(step::delete_server, "10.244.1.2") == from_hex("03010000 1400 0180" + name4));
  CHECK(sent(step::add_real, "10.244.1.2")
        == from_hex("05010000 1400 0180" + name4 + "4800 0280" + real4 + nat("01000000")));
  CHECK(sent(step::set_real, "fd00::2")
        == from_hex("06010000 1400 0180" + name6 + "4800 0280" + real6 + nat("00000000")));
  CHECK(sent(step::delete_real, "fd00::2")
        == from_hex("07010000 1400 0180" + name6 + "2800 0280" + real6));
  CHECK(reals_question(own_mark | 7, ip_family::v4) == from_hex("08010000 1400 0180" + name4));
}

TEST_CASE("ipvs messages: the kernel's answers are read, also when they are cut short") {
  const auto server = from_hex("01010000 3800 0100 0600 0100 0a00 0000  0800 0500 07000054"
                               "0800 0600 73656400  0c00 0700 03000000 ffffffff"
                               "0800 0800 00000000  0800 0900 80000000");
  const auto real = from_hex("05010000 4800 0200 1400 0100 0af40102 11111111 22222222 33333333"
                             "0600 0200 1f90 0000  0800 0300 00000000  0800 0400 01000000"
                             "0800 0700 02000000  0800 0800 03000000  0600 0b00 0200 0000");
  CHECK(read_server(server).family == ip_family::v6);
  CHECK(read_server(server).mark == (own_mark | 7));
  CHECK(read_server(server).is == virtual_server{"sed", 1});
  CHECK(read_real(real, ip_family::v4) == real_server{{"10.244.1.2", 8080}, 1, 5, true});
  CHECK(read_tcp_seconds(from_hex("0c010000 0800 0500 78000000 0800 0400 84030000")) == 900);
  for (std::size_t size = 0; size < server.size(); ++size)
    CHECK(read_server(server.substr(0, size)).mark == 0);
}

} // namespace
} // namespace troupe::netd::ipvs
