#include "netd/proxy/ipvs/director.hpp"

#include "netd/host/delivery.hpp"
#include "netd/proxy/ipvs/rules.hpp"
#include "netd/proxy/nftables/table.hpp"

namespace troupe::netd::ipvs {
namespace {

/// IPVS tells of no change, and lists the real servers of one virtual server at a time. One check
/// reads those of so many, in turn, and of all that drain.
constexpr std::size_t servers_per_check = 500;

class director final : public applier {
public:
  director(ip_family family, const std::string& scheduler, std::unique_ptr<kernel> in)
      : marked_{family, own_mark, own_mask}, rules_(family, scheduler), kernel_(std::move(in)) {}

  result<void> open(const proxy_options& options) {
    OR_RETURN(table_, nft_table::open(options, &rules_));
    CHECK_RETURN(look(SIZE_MAX));
    if (table_->exists())
      for (const auto& map : rules::maps())
        rules_.inherit(map, table_->elements_of(map));
    return {};
  }

  void put(const std::string& service, const std::vector<service_route>& routes) override {
    table_->put(service, routes);
  }

  result<void> commit() override {
    if (!std::exchange(stands_, false)) {
      CHECK_RETURN(kernel_->tune());
      CHECK_RETURN(host::take_in(marked_));
      CHECK_RETURN(look(SIZE_MAX));
    }
    const auto steps = rules_.wanted.take_steps();
    CHECK_RETURN(perform(steps.before));
    CHECK_RETURN(table_->commit());
    CHECK_RETURN(perform(steps.after));
    stands_ = true;
    return {};
  }

  result<void> verify() override {
    auto table = table_->verify();
    if (std::exchange(stands_, false)) {
      OR_RETURN(const bool tuned, kernel_->tune());
      OR_RETURN(const bool routed, host::take_in(marked_));
      OR_RETURN(const bool differs, look(servers_per_check));
      if (tuned || routed || differs)
        return failure{.message = std::string{"somebody changed IPVS' "}
                                  + (differs ? "virtual servers" : "settings or routing rules")};
      stands_ = true;
    }
    return table;
  }

  void spare(std::vector<std::string> spared, std::vector<std::string> ceded) override {
    table_->spare(std::move(spared), std::move(ceded));
  }

  bool exists() override {
    const auto all = kernel_->list();
    return (all && !all->empty()) || table_->exists() || host::takes_in(marked_);
  }

  result<void> remove() override {
    stands_ = false;
    if (!exists())
      return {};
    CHECK_RETURN(table_->remove());
    OR_RETURN(const auto all, kernel_->list());
    for (const auto& [mark, server] : all)
      CHECK_RETURN(kernel_->perform({step::delete_server, mark}));
    CHECK_RETURN(kernel_->untune());
    return host::let_pass(marked_); // last: `exists` finds it after a crash
  }

private:
  /// Shows the kernel's servers to `rules_.wanted`. True: one differs.
  result<bool> look(std::size_t most) {
    OR_RETURN(auto all, kernel_->list());
    bool differs = false;
    for (const auto mark : rules_.wanted.marks())
      if (!all.contains(mark))
        differs = rules_.wanted.seen(mark, nullptr) || differs;
    const auto first = next_ < all.size() && most < all.size() ? next_ : 0;
    std::size_t n = 0;
    for (auto& [mark, server] : all) {
      const bool has_turn = n >= first && n - first < most;
      ++n;
      if (!has_turn && !rules_.wanted.is_draining(mark))
        continue;
      OR_RETURN(server.reals, kernel_->reals_of(mark));
      differs = rules_.wanted.seen(mark, &server) || differs;
    }
    next_ = most < all.size() ? first + most : 0;
    return differs;
  }

  result<void> perform(const std::vector<step>& steps) {
    for (const auto& one : steps) {
      auto done = kernel_->perform(one);
      if (!done && done.error().reason != reason::invalid)
        return done;
      if (!done) // one Service's endpoint, such as a multicast address, must not stop the others
        rules_.wanted.refused(one.mark, one.real);
    }
    return {};
  }

  host::marked_packets marked_;
  rules rules_;
  std::unique_ptr<kernel> kernel_;
  std::unique_ptr<nft_table> table_;
  bool stands_ = false;  // the kernel's servers are as `rules_` believes
  std::size_t next_ = 0; // the server whose turn it is
};

} // namespace

result<std::unique_ptr<applier>> open_director(const proxy_options& options,
                                               const std::string& scheduler,
                                               std::unique_ptr<kernel> in) {
  auto made = std::make_unique<director>(options.family, scheduler, std::move(in));
  CHECK_RETURN(made->open(options));
  return std::unique_ptr<applier>{std::move(made)};
}

} // namespace troupe::netd::ipvs
