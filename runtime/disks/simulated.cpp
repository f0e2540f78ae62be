#include "runtime/disks/ledger.hpp"

namespace troupe::disks {
namespace {

class simulated final : public driver {
public:
  result<std::string> mount(const std::string& pod, const disk& d) override {
    CHECK_RETURN(ledger_.put(holding_of(pod, d)));
    return "/simulated/" + d.what.handle;
  }
  result<void> grow(const std::string&, const disk&) override { return {}; }
  result<void> release(const std::string& pod) override {
    for (const auto& h : ledger_.of(pod))
      ledger_.drop(h);
    return {};
  }
  holdings held() const override { return ledger_.sum(); }
  result<void> remove_directory(const std::string& name) override {
    return ledger_.check_unused(name);
  }
  std::vector<csi::plugin> plugins() override { return {}; }
  void follow(const std::vector<local_claim>&) override {}
  void measure(urgency) override {}
  claim_uses uses() const override { return {}; }

private:
  ledger ledger_{""};
};

} // namespace

std::shared_ptr<driver> make_simulated() { return std::make_shared<simulated>(); }

} // namespace troupe::disks
