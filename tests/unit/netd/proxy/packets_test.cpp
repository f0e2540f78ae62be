// The appliers' rules in the model of packets.
#include "netd/proxy/iptables/rules.hpp"
#include "netd/proxy/nftables/elements.hpp"
#include "tests/unit/netd/packets/harness.hpp"

#include <doctest/doctest.h>

namespace troupe::netd::packets {
namespace {

/// Replaces text in every script.
struct planted_fault {
  std::string right{};
  std::string wrong{};

  std::string in(std::string script) const {
    for (std::size_t at = 0; !right.empty() && (at = script.find(right, at)) != std::string::npos;
         at += wrong.size())
      script.replace(at, right.size(), wrong);
    return script;
  }
};

class nftables_subject final : public subject {
public:
  nftables_subject(proxy_options o, planted_fault f) : o_(std::move(o)), fault_(std::move(f)) {}

  void put(const std::string& service, const std::vector<service_route>& routes) override {
    wanted_.put(service, routes);
  }
  void spare(std::vector<std::string> spared, std::vector<std::string> ceded) override {
    o_.spared = std::move(spared);
    o_.ceded = std::move(ceded);
    wanted_.lost();
    stands_ = false;
  }
  result<void> commit(kernel& to) override {
    auto script = std::exchange(stands_, true) ? std::string{} : base_script(o_);
    script += wanted_.change_script(o_);
    wanted_.applied();
    return load_nftables(to, fault_.in(script));
  }

private:
  proxy_options o_;
  planted_fault fault_;
  nft_elements wanted_;
  bool stands_ = false;
};

class iptables_subject final : public subject {
public:
  iptables_subject(proxy_options o, planted_fault f)
      : o_(std::move(o)), fault_(std::move(f)), wanted_(o_) {}

  void put(const std::string& service, const std::vector<service_route>& routes) override {
    wanted_.put(service, routes);
  }
  void spare(std::vector<std::string> spared, std::vector<std::string> ceded) override {
    o_.spared = std::move(spared);
    o_.ceded = std::move(ceded);
    wanted_.set_options(o_);
  }
  result<void> commit(kernel& to) override {
    if (!std::exchange(stands_, true))
      wanted_.found(saved_iptables(to, "nat") + saved_iptables(to, "filter"));
    for (const auto& script : wanted_.take_scripts())
      CHECK_RETURN(load_iptables(to, fault_.in(script)));
    return {};
  }

private:
  proxy_options o_;
  planted_fault fault_;
  iptables::rules wanted_;
  bool stands_ = false;
};

template <class Subject> subject_maker maker_of(const planted_fault& fault = {}) {
  return [fault](const proxy_options& o) { return std::make_unique<Subject>(o, fault); };
}

/// Empty: all properties hold.
template <class Subject>
std::string complaint_of(ip_family family, std::uint64_t seed, const planted_fault& fault = {}) {
  const trial how{
    .family = family, .seed = seed, .leaves_chains = std::is_same_v<Subject, nftables_subject>};
  auto done = check_affinity(maker_of<Subject>(fault), how);
  if (done)
    done = check_fates(maker_of<Subject>(fault), how);
  return done ? "" : done.error().message;
}

TEST_CASE("packets: after any changes they go where the routes say, evenly and with affinity") {
  for (std::uint64_t seed = 0; seed < 4; ++seed) {
    CAPTURE(seed);
    const auto family = seed < 2 ? ip_family::v4 : ip_family::v6;
    CHECK(complaint_of<nftables_subject>(family, seed) == "");
    CHECK(complaint_of<iptables_subject>(family, seed) == "");
  }
}

TEST_CASE("packets: of Services that want one way, the first with endpoints has it") {
  for (const auto& make : {maker_of<nftables_subject>(), maker_of<iptables_subject>()}) {
    const auto done = check_rivals(make, {});
    CHECK((done ? "" : done.error().message) == "");
  }
}

TEST_CASE("packets: a change writes little, and a packet passes few rules, at any size") {
  auto costs_of = [](const subject_maker& make, ip_family family, std::size_t services,
                     std::size_t endpoints) {
    const auto measured = measure(make, {.family = family}, services, endpoints);
    REQUIRE_MESSAGE(measured.has_value(), (measured ? "" : measured.error().message));
    return *measured;
  };
  const auto nft = costs_of(maker_of<nftables_subject>(), ip_family::v6, 1000, 250);
  CHECK(nft.written <= 4);
  CHECK(nft.visited <= 40);
  const auto few = costs_of(maker_of<iptables_subject>(), ip_family::v6, 300, 8);
  CHECK(few.written <= 45);
  const auto many = costs_of(maker_of<iptables_subject>(), ip_family::v4, 3000, 1024);
  CHECK(many.written <= 130);
  CHECK(many.visited <= 150);
}

TEST_CASE("packets: the model finds planted faults") {
  auto is_found = [](const std::string& complaint) { // by a packet, not by the interpreter
    return complaint.find("it should go") != std::string::npos;
  };
  for (const auto& fault :
       std::vector<planted_fault>{{"mod 3 map", "mod 2 map"},
                                  {"@same_byte masquerade", "@same_byte accept"},
                                  {"@nh,184,8 . @nh,312,8 @same_byte", ""},
                                  {"!= @allowed drop", "!= @allowed accept"},
                                  {" fib saddr type != local jump outside", " jump outside"},
                                  {"timeout 100s", "timeout 200s"},
                                  {"!= @sknown delete", "!= @sknown update"},
                                  {"meta mark or 0x4000", "meta mark or 0x2000"},
                                  {"related, untracked }", "related }"}}) {
    const auto complaint = complaint_of<nftables_subject>(ip_family::v6, 2, fault);
    CHECK_MESSAGE(is_found(complaint), fault.right, ": ", complaint);
  }
  for (const auto& fault :
       std::vector<planted_fault>{{"--probability 0.333", "--probability 0.343"},
                                  {"--seconds 100", "--seconds 50"},
                                  {"-j ACCEPT", "-j RETURN"},
                                  {"! -i cbr0", "-i cbr0"},
                                  {"-j TROUPE_HAIRPIN", "-j RETURN"},
                                  {"-m conntrack ! --ctstate DNAT ", ""}}) {
    const auto complaint = complaint_of<iptables_subject>(ip_family::v4, 0, fault);
    CHECK_MESSAGE(is_found(complaint), fault.right, ": ", complaint);
  }
}

TEST_CASE("packets: the model finds an applier that misses a change") {
  class forgetful final : public subject {
  public:
    explicit forgetful(const proxy_options& o) : real_(o, {}) {}
    void put(const std::string& service, const std::vector<service_route>& routes) override {
      if (++calls_ % 20 != 0)
        real_.put(service, routes);
    }
    void spare(std::vector<std::string> spared, std::vector<std::string> ceded) override {
      real_.spare(std::move(spared), std::move(ceded));
    }
    result<void> commit(kernel& to) override { return real_.commit(to); }

  private:
    iptables_subject real_;
    int calls_ = 0;
  };
  CHECK_FALSE(
    check_fates([](const proxy_options& o) { return std::make_unique<forgetful>(o); }, {}));
}

TEST_CASE("packets: the interpreters fail on what they do not know") {
  auto is_refused = [](const std::string& complaint) { return complaint.starts_with("load "); };
  for (const auto& fault : std::vector<planted_fault>{{"masquerade", "masquerade random"},
                                                      {"ct state new", "ct mark 1"},
                                                      {"delete element", "destroy element"},
                                                      {"@guarded", "@missing"}})
    CHECK(is_refused(complaint_of<nftables_subject>(ip_family::v4, 0, fault)));
  for (const auto& fault : std::vector<planted_fault>{{"-j MASQUERADE", "-j MASQUERADE --random"},
                                                      {"-j ACCEPT", "-j DROP"},
                                                      {"-m addrtype ", ""},
                                                      {"COMMIT\n", ""}})
    CHECK(is_refused(complaint_of<iptables_subject>(ip_family::v4, 0, fault)));
}

} // namespace
} // namespace troupe::netd::packets
