// The modes ipvs and userspace in the model of packets.
#include "netd/proxy/ipvs/rules.hpp"
#include "netd/proxy/nftables/elements.hpp"
#include "netd/proxy/userspace/backends.hpp"
#include "netd/proxy/userspace/rules.hpp"
#include "tests/unit/netd/packets/harness.hpp"
#include "tests/unit/netd/proxy/fake_ipvs.hpp"

#include <doctest/doctest.h>

namespace troupe::netd::packets {
namespace {

/// At those places a packet goes to one of the endpoints that `offer` names, each as likely.
table chooser(const std::vector<std::pair<hook, int>>& places,
              const std::function<std::vector<endpoint>(const sight&)>& offer) {
  table out{"chooser"};
  for (const auto& [at, priority] : places)
    out.chains["at " + std::to_string(priority)] = {
      at,
      priority,
      false,
      {{"", {[offer](const sight& s) {
          const auto count = s.now.steered ? 0 : offer(s).size();
          return count == 0 ? step{} : step{step::kind::go_to, std::to_string(count)};
        }}}}};
  for (std::size_t count = 1; count < 40; ++count)
    out.chains[std::to_string(count)].rules = {
      {"",
       {[offer](const sight& s) {
         s.now.to = offer(s).at(s.drawn);
         s.now.steered = true;
         return step{step::kind::accept};
       }},
       std::vector<double>(count, 1.0 / static_cast<double>(count))}};
  return out;
}

/// The table with a detour. It is told of the routes at the commit, when it knows its kernel.
class detour_subject : public subject {
public:
  detour_subject(proxy_options o, detour& by) : o_(std::move(o)), by_(by), wanted_(&by) {}

  void put(const std::string& service, const std::vector<service_route>& routes) override {
    waiting_.emplace_back(service, routes);
  }
  void spare(std::vector<std::string> spared, std::vector<std::string> ceded) override {
    o_.spared = std::move(spared);
    o_.ceded = std::move(ceded);
    wanted_.lost();
    stands_ = false;
  }

protected:
  result<void> write_rules(kernel& to) {
    for (const auto& [service, routes] : std::exchange(waiting_, {}))
      wanted_.put(service, routes);
    auto script = std::exchange(stands_, true) ? std::string{} : base_script(o_) + by_.script(o_);
    script += wanted_.change_script(o_);
    wanted_.applied();
    return load_nftables(to, script);
  }
  proxy_options o_;

private:
  detour& by_;
  nft_elements wanted_;
  std::vector<std::pair<std::string, std::vector<service_route>>> waiting_;
  bool stands_ = false;
};

template <class T> struct made_first { T rules; };

class ipvs_subject final : made_first<ipvs::rules>, public detour_subject {
public:
  using kernels = std::map<const kernel*, ipvs::fake_tables>;
  ipvs_subject(const proxy_options& o, const std::string& scheduler, kernels& all)
      : made_first{ipvs::rules{o.family, scheduler}}
      , detour_subject(o, rules)
      , scheduler_(scheduler)
      , all_(all) {}

  result<void> commit(kernel& to) override {
    auto& tables = all_[&to];
    if (std::exchange(is_new_, false)) {
      for (const auto& [mark, server] : tables.all)
        rules.wanted.seen(mark, &server);
      if (const auto old = to.tables.find(table_of(o_)); old != to.tables.end())
        for (const auto& map : ipvs::rules::maps())
          rules.inherit(map, old->second.sets.at(map).elements);
      to.takes_in = [](const flight& f) { return (f.mark & ipvs::own_mask) == ipvs::own_mark; };
      to.tables["chooser"] =
        chooser({{hook::input, 99}, {hook::output, -98}},
                [&tables](const sight& s) { return tables.serving(s.now.mark).sorted(); });
    }
    CHECK_RETURN(write_rules(to));
    const auto steps = rules.wanted.take_steps();
    for (const auto& some : {steps.before, steps.after})
      for (const auto& one : some) {
        ++to.written;
        CHECK_RETURN(tables.perform(one, scheduler_));
      }
    return {};
  }

private:
  std::string scheduler_;
  kernels& all_;
  bool is_new_ = true;
};

class userspace_subject final : made_first<userspace::rules>, public detour_subject {
public:
  explicit userspace_subject(const proxy_options& o) : made_first{}, detour_subject(o, rules) {
    rules.port = 4444;
  }

  result<void> commit(kernel& to) override {
    const endpoint proxy{userspace::shadow_of(*ip_range::parse(o_.cluster_cidr)).address(), 4444};
    to.takes_in = [proxy](const flight& f) { return f.to == proxy; };
    auto& made = to.tables["chooser"] =
      chooser({{hook::input, 300}}, [this, proxy](const sight& s) {
        return s.now.to == proxy ? offers(s.sent) : std::vector<endpoint>{};
      });
    // Whose address the proxy's own connections have is tested with real packets.
    const rule unmasked{"", {[](const sight& s) {
                          s.now.masqueraded &= !s.now.steered && s.now.to == s.sent.to;
                          return step{};
                        }}};
    made.chains["last in"] = {hook::input, 400, false, {unmasked}};
    made.chains["last out"] = {hook::postrouting, 400, false, {unmasked}};
    CHECK_RETURN(write_rules(to));
    const auto changes = rules.ways.take_changes();
    for (const auto& some : {changes.before, changes.after})
      for (const auto& one : some) {
        ++to.written;
        proxy_.change(one);
      }
    return {};
  }

private:
  /// All that the proxy would try.
  std::vector<endpoint> offers(const packet& p) {
    const userspace::flow f{static_cast<protocol>(p.over),
                            {*ip_range::parse(p.source), 40000},
                            {*ip_range::parse(p.to.ip), p.to.port}};
    std::vector<userspace::peer> tried;
    endpoint_set out;
    while (const auto next = proxy_.pick(f, tried, 0s)) {
      tried.push_back(next->endpoint);
      out.insert({next->endpoint.address.text(), next->endpoint.port});
    }
    return out.sorted();
  }
  userspace::backends proxy_{*ip_range::parse(o_.cluster_cidr)};
};

fate without_masquerade(const orders& given, const machine& on, const packet& p) {
  fate out;
  for (const auto& [is, chance] : expected_fate(given, on, p))
    out[is.is == outcome::kind::translated ? outcome{is.is, is.to} : is] = chance;
  return out;
}

TEST_CASE("packets: with ipvs and userspace they go where the routes say, after any changes") {
  for (std::uint64_t seed = 0; seed < 4; ++seed) {
    CAPTURE(seed);
    trial how{
      .family = seed < 2 ? ip_family::v4 : ip_family::v6, .seed = seed, .leaves_chains = true};
    ipvs_subject::kernels all;
    const subject_maker by_ipvs = [&](const proxy_options& o) {
      return std::make_unique<ipvs_subject>(o, seed % 3 == 0 ? "dh" : "rr", all);
    };
    const auto said = [](const result<void>& done) { return done ? "" : done.error().message; };
    CHECK(said(check_affinity(by_ipvs, how)) == "");
    all.clear();
    CHECK(said(check_fates(by_ipvs, how)) == "");
    all.clear();
    CHECK(said(check_rivals(by_ipvs, how)) == "");
    how.oracle = without_masquerade;
    const subject_maker by_proxy = [](const proxy_options& o) {
      return std::make_unique<userspace_subject>(o);
    };
    CHECK(said(check_fates(by_proxy, how)) == "");
    CHECK(said(check_rivals(by_proxy, how)) == "");
  }
}

} // namespace
} // namespace troupe::netd::packets
