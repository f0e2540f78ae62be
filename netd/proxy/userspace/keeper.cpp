#include "netd/proxy/userspace/keeper.hpp"

#include "netd/host/conntrack.hpp"
#include "netd/host/delivery.hpp"
#include "netd/proxy/nftables/table.hpp"
#include "netd/proxy/userspace/process.hpp"
#include "netd/proxy/userspace/rules.hpp"

#include <algorithm>
#include <csignal>
#include <sys/wait.h>
#include <unistd.h>

namespace troupe::netd::userspace {
namespace {

/// A byte; false at the end. Gives up only after 30 s, since that costs all connections.
bool hears(const apart::owned_fd& from) {
  char byte = 0;
  for (int waits = 0; waits < 3; ++waits)
    if (const auto got = TEMP_FAILURE_RETRY(read(from.get(), &byte, 1));
        got >= 0 || errno != EAGAIN)
      return got == 1;
  return false;
}

class keeper final : public applier {
public:
  keeper(const proxy_options& o, const std::string& data_dir, proxy_limits limits)
      : family_(o.family), first_{{}, o.cluster_cidr, meeting_in(data_dir, o.family), limits} {}

  result<void> open(const proxy_options& options) {
    OR_RETURN(table_, nft_table::open(options, &rules_));
    return {};
  }

  void put(const std::string& service, const std::vector<service_route>& routes) override {
    table_->put(service, routes);
  }

  result<void> commit() override {
    apart::owned_fd predecessor;
    if (!sockets_.meeting) {
      OR_RETURN(predecessor, take_over());
    }
    auto changes = rules_.ways.take_changes();
    for (const auto& one : changes.after)
      if (one.over == protocol::udp)
        ended_.insert(one.at);
    if (!tell(std::move(changes.before))) {
      changes.after.clear();
      CHECK_RETURN(start(predecessor));
    }
    auto done = table_->commit();
    if (!tell(std::move(changes.after)))
      CHECK_RETURN(start(apart::owned_fd{}));
    return done ? forget_flows() : done;
  }

  result<void> verify() override {
    auto table = table_->verify();
    if (!sockets_.meeting)
      return table;
    if (access(first_.meeting.c_str(), F_OK) != 0) { // that is how a proxy is told to end
      end_child();
      sockets_ = {};
      return failure{.message = "somebody removed " + first_.meeting};
    }
    OR_RETURN(const bool routed, host::claim_range(shadow_));
    if (!confirmed({}))
      return failure{.message = "the process troupe-proxy has ended, or hung"};
    if (routed)
      return failure{.message = "somebody removed the local route " + shadow_.cidr()};
    return table;
  }

  void spare(std::vector<std::string> spared, std::vector<std::string> ceded) override {
    table_->spare(std::move(spared), std::move(ceded));
  }

  bool relays_at(const endpoint& e) const override {
    return e.port == rules_.port && e.ip == shadow_.address();
  }

  bool exists() override {
    return table_->exists() || host::claims_ranges(family_)
           || access(first_.meeting.c_str(), F_OK) == 0;
  }

  result<void> remove() override {
    CHECK_RETURN(table_->remove());
    auto stopped = apart::stop(process_kind, first_.meeting);
    end_child();
    sockets_ = {};
    OR_RETURN(const auto released, host::release_ranges(family_));
    for (const auto& range : released) // else a sender that keeps its port goes on to nobody
      CHECK_RETURN(host::forget_udp(
        [proxy = range.address()](const host::udp_flow& flow) { return flow.answerer == proxy; }));
    return stopped;
  }

private:
  /// Returns the connection to the proxy that runs, if one does.
  result<apart::owned_fd> take_over() {
    const auto pods = ip_range::parse(first_.pods);
    if (!pods || pods->bits < 8)
      return failure{.reason = reason::invalid,
                     .message = "proxyMode userspace: the pod range " + first_.pods
                                + " is wider than /8; use proxyMode nftables"};
    shadow_ = shadow_of(*pods);
    CHECK_RETURN(host::claim_range(shadow_));
    OR_RETURN(auto taken,
              apart::take_over(process_kind, {shadow_.address(), 0, true}, first_.meeting));
    sockets_ = std::move(taken.all);
    rules_.port = sockets_.port();
    table_->outdate();
    is_new_ = true;
    return std::move(taken.predecessor);
  }

  result<void> start(const apart::owned_fd& predecessor) {
    rules_.ways.lost();
    auto first = first_;
    first.changes = rules_.ways.take_changes().before;
    OR_RETURN(child_, apart::spawn(process_kind, sockets_, apart::owned_fd{}, predecessor));
    if (!confirmed(std::move(first))) {
      if (predecessor) // the next attempt must meet it again
        sockets_ = {};
      return failure{.message = "start the service proxy: the process troupe-proxy has ended"};
    }
    if (predecessor) // until it hangs up it takes connections, and knows no new way
      hears(predecessor);
    return {};
  }

  /// False, like the next: there is no proxy now.
  bool tell(std::vector<way_change> changes) {
    return changes.empty() ? child_.pid != 0 : confirmed({std::move(changes)});
  }

  bool confirmed(order what) {
    if (child_.pid != 0 && apart::send_order(child_.orders, packed(std::move(what)))
        && hears(child_.orders))
      return true;
    end_child();
    return false;
  }

  void end_child() {
    if (child_.pid != 0 && kill(child_.pid, SIGKILL) == 0)
      TEMP_FAILURE_RETRY(waitpid(child_.pid, nullptr, 0));
    child_ = {};
  }

  /// UDP flows to the proxy for a way that has ended, or to a port that an earlier proxy had.
  result<void> forget_flows() {
    if (ended_.empty() && !is_new_)
      return {};
    CHECK_RETURN(host::forget_udp([this, proxy = shadow_.address()](const host::udp_flow& flow) {
      return flow.answerer == proxy
             && (flow.answer_port != rules_.port || ended_.contains({flow.destination, flow.port})
                 || ended_.contains({{}, flow.port}));
    }));
    ended_.clear();
    is_new_ = false;
    return {};
  }

  ip_family family_;
  order first_; // without changes
  ip_range shadow_;
  rules rules_;
  std::unique_ptr<nft_table> table_;
  apart::sockets sockets_; // connections wait in them while no proxy runs
  apart::child child_;
  std::set<endpoint> ended_;
  bool is_new_ = false; // `sockets_`, since flows were last forgotten
};

} // namespace

result<std::unique_ptr<applier>> open_keeper(const proxy_options& options,
                                             const std::string& data_dir, proxy_limits limits) {
  auto made = std::make_unique<keeper>(options, data_dir, limits);
  CHECK_RETURN(made->open(options));
  return std::unique_ptr<applier>{std::move(made)};
}

} // namespace troupe::netd::userspace
