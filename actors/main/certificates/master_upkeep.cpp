#include "actors/main/certificates/disk.hpp"
#include "actors/main/certificates/master_files.hpp"
#include "actors/main/certificates/watch.hpp"

#include <algorithm>

namespace troupe::renewal {
namespace {

class master_upkeep final : public upkeep {
public:
  explicit master_upkeep(const settings::master& with)
      : with_(with)
      , watch_({keys_dir(with) + "/ca.crt", keys_dir(with) + "/front-proxy-ca.crt"},
               with.checkup_period, 6 * with.checkup_period) {}

  result<void> begin(instant now) {
    checkup::findings told;
    CHECK_RETURN(repair(occasion::start, now, told));
    journal_.note(told);
    return watch_.begin();
  }

  step look(const surroundings& around, instant now) override {
    checkup::findings told;
    const auto rest = std::clamp<duration>(with_.certificate_duration / 20, 1s, 10min);
    // Reading keys is dear, so it is done when something has changed or may have.
    if (!wrong_.empty() || stamp_ != stamp_of(paths_) || now < repaired_at_
        || now - repaired_at_ >= rest) {
      if (auto done = repair(occasion::routine, now, told); !done)
        wrong_ = {{.reason = "CertificateNotRenewed",
                   .found = "look at the certificates: " + done.error().message,
                   .fix = "put that right before the master's next start; ca.* and "
                          "front-proxy-ca.* are the same on every master"}};
    }
    const bool renewed = !told.empty();
    told.insert(told.end(), wrong_.begin(), wrong_.end());
    if (!renewed) // else the new ones must not wait for a master that does not answer
      watch_.look(around, now, told);
    else
      watch_.tell(told);
    journal_.note(told);
    return {held_, std::min(rest, with_.checkup_period)};
  }

  step answered(const result<std::string>&, const surroundings& around, instant now) override {
    return look(around, now); // it asks nobody
  }
  std::string authorities() const override { return watch_.pem(); }
  checkup::findings findings() override { return journal_.take(); }

private:
  result<void> repair(occasion why, instant now, checkup::findings& repairs) {
    paths_ = {keys_dir(with_), admin_file_of(with_).path};
    stamp_ = stamp_of(paths_);
    repaired_at_ = now;
    OR_RETURN(auto state, repair_master(with_, why, now));
    held_ = std::move(state.own);
    wrong_.clear();
    for (auto& one : state.found)
      (one.is == checkup::severity::repaired ? repairs : wrong_).push_back(std::move(one));
    return {};
  }

  settings::master with_;
  watch watch_;
  journal journal_;
  certificates held_;
  checkup::findings wrong_;
  std::vector<std::string> paths_;
  std::string stamp_;
  instant repaired_at_{};
};

} // namespace

result<upkeep_ptr> start_upkeep(const settings::master& with, instant now) {
  CHECK_RETURN(check_names(with));
  auto out = std::make_shared<master_upkeep>(with);
  CHECK_RETURN(out->begin(now));
  return upkeep_ptr{out};
}

} // namespace troupe::renewal
