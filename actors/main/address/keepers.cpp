#include "actors/main/address/keepers.hpp"

#include "actors/api/auth/authorize.hpp"
#include "actors/api/http/client.hpp"
#include "actors/kernel/outside.hpp"
#include "actors/main/address/rounds.hpp"
#include "actors/main/address/search.hpp"
#include "actors/main/address/virtual_ip.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iostream>
#include <set>

namespace troupe::address {
namespace {

using nlohmann::json;
using peers = std::vector<settings::peer>;

constexpr duration look_every = 1s;
constexpr duration search_every = 3s;
constexpr duration ask_within = 1s;
constexpr duration lost_after = 20s; // without a link, until it is a finding

json tree_of(const shared_bytes& body) {
  auto out = body ? json::parse(*body, nullptr, false) : json{};
  return out.is_object() ? out : json::object();
}

/// The store's half of the ground: the Lease kube-system/virtual-ip-ADDRESS.
class master_ground final : public network_ground {
public:
  master_ground(const settings::master& with, const std::string& ca_pem, master_parts parts)
      : network_ground(with, ca_pem)
      , name_("virtual-ip-" + with.virtual_ip)
      , parts_(std::move(parts)) {}

  result<lease> read() override {
    auto got = call(api::verb::get, {});
    if (!got)
      return got.error().reason == reason::not_found ? result<lease>{lease{}} : got.error();
    return lease{got->value(json::json_pointer{"/spec/holderIdentity"}, ""),
                 got->value(json::json_pointer{"/metadata/resourceVersion"}, "")};
  }

  result<void> write(const lease& was, const std::string& holder) override {
    json body{{"apiVersion", "coordination.k8s.io/v1"},
              {"kind", "Lease"},
              {"metadata", {{"name", name_}}},
              {"spec",
               {{"holderIdentity", holder},
                {"acquireTime", api::format_micro_time(std::chrono::system_clock::now())}}}};
    if (!was.version.empty())
      body["metadata"]["resourceVersion"] = was.version;
    CHECK_RETURN(call(was.version.empty() ? api::verb::create : api::verb::patch, body.dump()));
    return {};
  }

  bool leads() override { return parts_.leads(); }

private:
  result<json> call(api::verb verb, std::string body) {
    api::request what;
    what.verb = verb;
    what.group = "coordination.k8s.io";
    what.version = "v1";
    what.resource = "leases";
    what.ns = "kube-system";
    what.name = verb == api::verb::create ? "" : name_;
    what.patch = api::patch_type::merge;
    what.body = std::move(body);
    what.from = authz::internal_user("virtual-ip");
    OR_RETURN(auto said, kernel::ask_and_wait(parts_.process, parts_.api,
                                              client::call{std::move(what)}, ask_within));
    if (said.answer.code >= 300)
      return failure{.reason = reason_of(said.answer.code)};
    return tree_of(said.answer.body);
  }

  std::string name_;
  master_parts parts_;
};

/// What both roles do: watch the own address, and search while masters are missing.
class searching_keeper : public keeper {
protected:
  searching_keeper(process_parts in, std::string data_dir)
      : in_(std::move(in)), data_dir_(std::move(data_dir)) {}

  /// `round` answers whether masters are missing; it searches for them only if it is `due`.
  void start(checkup::checks& checks, std::function<bool(bool, const std::stop_token&)> round) {
    checks.push_back({"masters", [lost = lost_] { return lost->get(); }});
    searcher_ = in_rounds([this, round = std::move(round)](const std::stop_token& stop) {
      bool due = uptime() >= search_at_;
      if (!round(due, stop)) {
        complete_at_ = uptime();
        lost_->set({});
      } else if (due) {
        search_at_ = uptime() + search_every;
      }
      return look_every;
    });
    if (!in_.own)
      return;
    auto look = [own = in_.own, stop = in_.stop](const std::stop_token&) {
      if (own->look())
        stop();
      return look_every;
    };
    look({}); // the first checkup has its findings
    checks.push_back({"address", [own = in_.own] { return own->findings(); }});
    watcher_ = in_rounds(look);
  }

  std::set<std::string> linked() const {
    std::set<std::string> out;
    for (const auto& l : in_.links.status())
      if (l.up && l.peer.role == kernel::role::master)
        out.insert(l.peer.name);
    return out;
  }

  void report(const peers& missing) {
    if (missing.empty() || uptime() - complete_at_ < lost_after)
      return lost_->set({});
    std::string all;
    for (const auto& m : missing)
      all += (all.empty() ? "" : ", ") + m.name + " at " + m.address;
    lost_->set({{checkup::severity::degraded, "MastersUnreachable", "there is no link to " + all,
                 "start them, and let this machine reach those ports; if they have other "
                 "addresses now, run `troupe member locate ADDRESS` here"}});
  }

  /// What the operator has said, then `first`, then what is known.
  peers with_hints(const peers& first, const peers& known) const {
    auto out = read_masters(data_dir_, master_hints);
    for (const auto* list : {&first, &known})
      out.insert(out.end(), list->begin(), list->end());
    return out;
  }

  void finish() { searcher_ = {}; } // before the members of a derived class end

  process_parts in_;

private:
  std::string data_dir_;
  duration complete_at_ = uptime();
  duration search_at_ = uptime() + look_every; // the first links need a moment
  std::shared_ptr<board<checkup::findings>> lost_ = std::make_shared<board<checkup::findings>>();
  std::jthread watcher_;
  std::jthread searcher_;
};

class master_keeper final : public searching_keeper {
public:
  master_keeper(const settings::master& with, process_parts in, master_parts parts,
                checkup::checks& checks)
      : searching_keeper(std::move(in), with.data_dir), with_(with), parts_(std::move(parts)) {
    start(checks, [this](bool due, const std::stop_token& stop) { return round(due, stop); });
    if (with.virtual_ip.empty())
      return;
    ground_ = std::make_shared<master_ground>(with, in_.ca_pem, parts_);
    election_.emplace(with.name, *ground_);
    checks.push_back({"virtual-ip", [of = std::weak_ptr{ground_}] {
                        auto ground = of.lock();
                        return ground ? ground->findings() : checkup::findings{};
                      }});
    holder_ = in_rounds([this](const std::stop_token&) {
      if (ground_->prepare())
        election_->round();
      return election::period;
    });
  }

  ~master_keeper() override {
    holder_ = {};
    if (election_)
      election_->leave();
    finish();
  }

private:
  bool round(bool due, const std::stop_token& stop) {
    auto known = in_.masters->get();
    auto up = linked();
    tell_own_address(known);
    auto found = parts_.found->get();
    if (std::erase_if(found, [&](const auto& one) { return up.contains(one.first); }) > 0)
      parts_.found->set(found);
    auto missing = known.all;
    std::erase_if(missing,
                  [&](const auto& m) { return m.name == with_.name || up.contains(m.name); });
    if (missing.empty() || !due)
      return !missing.empty();
    report(2 * (up.size() + 1) <= known.all.size() ? missing : peers{}); // a majority serves
    auto places = places_to_try(with_hints(known_to(up), known.all), {with_.virtual_ip});
    search(places, in_.ca_pem, stop, [&](const settings::peer& m) {
      if (auto at = place_of(m.address); at && m.name != with_.name && !up.contains(m.name)) {
        found[m.name] = m.address;
        parts_.found->set(found);
        if (std::erase_if(missing, [&](const auto& one) { return one.name == m.name; }) > 0)
          in_.links.dial({m.name, kernel::role::master}, {at->host, at->port});
        in_.links.call({m.name, kernel::role::master}, {at->host, at->port});
      }
      return !missing.empty();
    });
    return true;
  }

  /// Their logs may be newer than this one's.
  peers known_to(const std::set<std::string>& others) {
    peers out;
    for (const auto& name : others) {
      auto portal = in_.links.import <program::masters_actor>(name, program::masters_portal);
      if (auto said =
            kernel::ask_and_wait(parts_.process, portal, program::get_masters{}, ask_within))
        for (const auto& text : said->all)
          if (auto one = program::read_peer(text))
            out.push_back(*one);
    }
    return out;
  }

  /// Asking to join again, as the member that it is, changes its address in Raft's configuration.
  void tell_own_address(const program::masters_known& known) {
    auto listed = std::ranges::find(known.all, with_.name, &settings::peer::name);
    auto given = std::ranges::find(with_.masters, with_.name, &settings::peer::name);
    auto own = given != with_.masters.end() ? place_of(given->address)
                                            : place{with_.reached_at(), with_.link_port};
    if (parts_.self == member_id{} || listed == known.all.end() || !own
        || place_of(listed->address) == own || own->host == "0.0.0.0" || own->host == "::")
      return;
    storage::ask_to_join again{parts_.self, with_.name + "=" + text_of(*own)};
    if (kernel::ask_and_wait(parts_.process, parts_.replica, again, ask_within)) // else next round
      std::cerr << "troupe: the masters know this one at " << text_of(*own) << " now" << std::endl;
  }

  settings::master with_;
  master_parts parts_;
  std::shared_ptr<master_ground> ground_; // null: there is no virtual IP
  std::optional<election> election_;
  std::jthread holder_;
};

class node_keeper final : public searching_keeper {
public:
  node_keeper(const settings::node& with, process_parts in, node_parts parts,
              checkup::checks& checks)
      : searching_keeper(std::move(in), with.data_dir)
      , with_(with)
      , parts_(std::move(parts))
      , at_start_(read_masters(with.data_dir)) {
    at_start_.insert(at_start_.end(), with.masters.begin(), with.masters.end());
    start(checks, [this](bool due, const std::stop_token& stop) { return round(due, stop); });
  }

  ~node_keeper() override { finish(); }

private:
  /// One master is enough: it tells where the others are.
  bool round(bool due, const std::stop_token& stop) {
    auto known = in_.masters->get().all;
    if (known.empty() || !linked().empty())
      return false;
    if (!due)
      return true;
    report(known);
    peers found;
    auto take = [&](const settings::peer& m) {
      found.push_back(m);
      parts_.found(found);
      return linked().empty();
    };
    auto api = place_of(with_.api_endpoint).value_or(place{});
    auto all = with_hints(known, at_start_);
    search(places_to_try(all, {with_.address, "127.0.0.1", api.host}), in_.ca_pem, stop, take);
    if (!found.empty() || api.host.empty() || !server_at(api, in_.ca_pem, stop))
      return true;
    auto behind = places_to_try(all, behind_balancer(api));
    std::erase_if(behind, [tried = places_to_try(all, {})](const place& at) {
      return std::ranges::count(tried, at) > 0;
    });
    search(behind, in_.ca_pem, stop, take);
    return true;
  }

  /// A balancer passes on only the API's port. The Service `kubernetes` lists the masters.
  std::vector<std::string> behind_balancer(const place& api) const {
    auto own = parts_.credential();
    auto tls = pki::tls_context::client({.certificate_pem = own.cert.to_pem(),
                                         .key_pem = own.secret.private_pem(),
                                         .ca_pem = in_.ca_pem,
                                         .alpn = {"http/1.1"}});
    if (!tls)
      return {};
    http::client client{{.host = api.host, .port = api.port, .server_name = "kubernetes"}, *tls};
    auto said = client.ask(
      {.method = "GET",
       .target = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes"},
      3s);
    std::vector<std::string> out;
    for (const auto& one : tree_of(said ? said->body : nullptr).value("endpoints", json::array()))
      out.push_back(one.value(json::json_pointer{"/addresses/0"}, ""));
    return out;
  }

  settings::node with_;
  node_parts parts_;
  peers at_start_;
};

} // namespace

std::unique_ptr<keeper> keep_master(const settings::master& with, process_parts in,
                                    master_parts parts, checkup::checks& checks) {
  return std::make_unique<master_keeper>(with, std::move(in), std::move(parts), checks);
}

std::unique_ptr<keeper> keep_node(const settings::node& with, process_parts in, node_parts parts,
                                  checkup::checks& checks) {
  return std::make_unique<node_keeper>(with, std::move(in), std::move(parts), checks);
}

} // namespace troupe::address
