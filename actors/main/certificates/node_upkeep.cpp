#include "actors/main/certificates/disk.hpp"
#include "actors/main/certificates/plea.hpp"
#include "actors/main/certificates/watch.hpp"
#include "actors/main/master/masters.hpp"
#include "actors/main/master/renewal/plan.hpp"
#include "config/api/object.hpp"
#include "config/kubeconfig/kubeconfig.hpp"
#include "config/pki/cluster.hpp"
#include "config/pki/files.hpp"

#include <algorithm>
#include <sstream>

namespace troupe::renewal {
namespace {

constexpr auto node_name = "node";
constexpr auto join_again =
  "run the line that `troupe token create --print-join-command` prints on "
  "a master; the node keeps its name, its pods and their data";

class node_upkeep final : public upkeep {
public:
  node_upkeep(const settings::node& with, pki::credential own)
      : dir_(keys_dir(with))
      , period_(with.checkup_period)
      , address_(with.address)
      , watch_({dir_ + "/ca.crt"}, period_, 60 * period_)
      , own_(std::move(own)) {}

  result<void> begin(const settings::node& with, instant now) {
    CHECK_RETURN(watch_.begin());
    if (watch_.ca().valid_at(now))
      return {};
    checkup::findings told;
    watch_.round(known_masters(with), now, told);
    journal_.note(told);
    return watch_.begin();
  }

  step look(const surroundings& around, instant now) override {
    read_again();
    seen_.clear();
    watch_.look(around, now, seen_);
    // While that of the masters is valid, this machine's clock is at fault, and ClockSkew says so.
    if (watch_.skew() == 0s || !watch_.ca().valid_at(now + watch_.skew()))
      if (auto problem = judge_authority(dir_ + "/ca.crt", watch_.ca(), now))
        seen_.push_back(*problem);
    flaw_ = flaw_at(now + watch_.skew()).empty() ? "" : flaw_at(now);
    auto request = flaw_.empty() ? result<std::string>{std::string{}} : make_request();
    if (!request || request->empty())
      return conclude(request ? result<void>{} : result<void>{request.error()});
    return {{{node_name, own_}}, wait(), *request};
  }

  step answered(const result<std::string>& made, const surroundings& around, instant now) override {
    auto done = made ? take(*made, now) : result<void>{made.error()};
    return conclude(done ? done : plead(around.masters, now));
  }

  result<checkup::findings> renew(const std::vector<master_at>& masters, instant now) {
    watch_.round(masters, now, seen_);
    flaw_ = "was to be renewed";
    OR_RETURN(std::ignore, make_request());
    CHECK_RETURN(plead(masters, now));
    auto out = journal_.take();
    out.insert(out.end(), seen_.begin(), seen_.end());
    return out;
  }

  std::string authorities() const override { return watch_.pem(); }
  checkup::findings findings() override { return journal_.take(); }

private:
  /// `troupe certificates renew` may have been here.
  void read_again() {
    if (auto stamp = stamp_of({dir_}); std::exchange(stamp_, stamp) == stamp)
      return;
    const directory_lock lock{dir_};
    if (auto there = pki::load_credential(dir_, node_name);
        there && there->cert.who() == own_.cert.who() && there->cert.signed_by(watch_.ca()))
      own_ = *there;
  }

  /// A former address is not kept: another machine may have it by now.
  pki::subject wanted() const {
    auto out = own_.cert.about();
    if (pki::subject at; add_name(at, address_) && !at.ips.empty())
      out.ips = at.ips;
    return out;
  }

  std::string flaw_at(instant t) const {
    return flaw_of(own_.cert, wanted(), due_at(own_.cert, spread_), t);
  }

  duration wait() const { return std::min(period_, look_every(own_.cert)); }

  result<std::string> make_request() {
    OR_RETURN(next_key_, pki::key::generate());
    OR_RETURN(auto asks, pki::signing_request::make(*next_key_, wanted()));
    return request_ = asks.to_pem();
  }

  result<void> plead(const std::vector<master_at>& masters, instant now) {
    OR_RETURN(auto body, write_plea(own_, request_));
    OR_RETURN(auto made, send_plea(masters, watch_.ca(), body));
    return take(made, now);
  }

  result<void> take(const std::string& pem, instant now) {
    OR_RETURN(auto cert, pki::certificate::from_pem(pem));
    if (!next_key_ || !cert.signed_by(watch_.ca()) || cert.who() != own_.cert.who()
        || !cert.public_key().same_public(*next_key_))
      return failure{.message = "the answer holds another's certificate"};
    // One that is good by either clock does not give way to one that is bad by ours.
    if (!cert.valid_at(now) && (own_.cert.valid_at(now) || own_.cert.valid_at(now + watch_.skew())))
      return failure{.message = "what the master issues is not valid by this machine's clock"};
    const pki::credential made{cert, *next_key_};
    const directory_lock lock{dir_};
    if (auto written = pki::replace(made, dir_, node_name); !written)
      return failure{.message = "write to " + dir_ + ": " + cause_of(written.error())};
    own_ = made;
    seen_.push_back(renewed_finding(node_name, flaw_, cert));
    return {};
  }

  step conclude(const result<void>& done) {
    if (!done)
      seen_.push_back(
        {.reason = "CertificateNotRenewed",
         .found =
           "the certificate node " + flaw_ + ", and it gets no new one: " + done.error().message,
         .fix = done.error().reason == reason::forbidden
                  ? join_again
                  : std::string{"it keeps asking; if the masters run and the clocks are right, "}
                      + join_again});
    journal_.note(seen_);
    return {{{node_name, own_}}, wait()};
  }

  std::string dir_;
  duration period_;
  std::string address_;
  watch watch_;
  journal journal_;
  pki::credential own_;
  double spread_ = static_cast<double>(pki::random_number() % 1000) / 1000.0;
  std::string stamp_;
  // of the look under way:
  checkup::findings seen_;
  std::string flaw_;
  std::optional<pki::key> next_key_;
  std::string request_;
};

result<std::shared_ptr<node_upkeep>> open_node(const settings::node& with, instant now) {
  OR_RETURN(auto own, pki::load_credential(keys_dir(with), node_name));
  auto out = std::make_shared<node_upkeep>(with, std::move(own));
  CHECK_RETURN(out->begin(with, now));
  return out;
}

} // namespace

result<upkeep_ptr> start_upkeep(const settings::node& with, instant now) {
  OR_RETURN(auto out, open_node(with, now));
  return upkeep_ptr{out};
}

std::vector<master_at> known_masters(const settings::node& with) {
  constexpr std::uint16_t usual_port = 6443;
  std::vector<master_at> out;
  auto first = kubeconfig::parse_server("https://" + with.api_endpoint);
  if (first)
    out.push_back({with.api_endpoint, first->host, first->port});
  auto all = with.masters;
  std::istringstream lines{pki::read_file(with.data_dir + "/masters").value_or({})};
  for (std::string line; std::getline(lines, line);)
    if (auto one = program::read_peer(line))
      all.push_back(*one);
  for (const auto& m : all)
    for (const auto port : {first ? first->port : usual_port, usual_port})
      if (auto host = program::host_of(m.address); std::ranges::none_of(
            out, [&](const master_at& o) { return o.host == host && o.port == port; }))
        out.push_back({m.name, host, port});
  return out;
}

result<checkup::findings> renew_node(const settings::node& with, instant now) {
  auto as_it_is = with; // the running node knows its address, and these settings may not
  as_it_is.address.clear();
  OR_RETURN(auto files, open_node(as_it_is, now));
  return files->renew(known_masters(with), now);
}

} // namespace troupe::renewal
