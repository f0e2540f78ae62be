// certificates renew: writes new files, which a running process takes into use at its next look.
#include "actors/main/certificates/disk.hpp"
#include "actors/main/certificates/holdings.hpp"
#include "actors/main/certificates/judge.hpp"
#include "actors/main/certificates/master_files.hpp"
#include "actors/main/certificates/upkeep.hpp"
#include "actors/main/program.hpp"
#include "config/api/object.hpp"
#include "config/pki/adoption.hpp"
#include "config/pki/prolong.hpp"

#include <iostream>

namespace troupe::renewal {
namespace {

struct renew_options {
  bool authorities = false;
  bool drop_names = false;
};

constexpr std::chrono::sys_days earliest_true_day{std::chrono::year{2025} / 1 / 1};

/// False: something was not renewed.
bool report(const std::string& owner, const checkup::findings& found) {
  bool good = true;
  for (const auto& one : found) {
    const bool done = one.is == checkup::severity::repaired;
    (done ? std::cout : std::cerr) << owner + ": " + one.found + "; " + one.fix << std::endl;
    good = good && !one.reason.ends_with("NotRenewed");
  }
  return good;
}

result<bool> renew_authorities(const std::string& data_dir, const holdings& here, instant now) {
  if (here.masters.empty())
    return failure{.reason = reason::bad_request,
                   .message =
                     "renew the CA: its key is on the masters, so run this on one of them"};
  std::vector<std::string> dirs{data_dir + "/pki"}; // of `troupe up`
  for (const auto& m : here.masters)
    dirs.push_back(keys_dir(m));
  for (const auto& n : here.nodes)
    dirs.push_back(keys_dir(n));
  checkup::findings found;
  for (const std::string name : {"ca", "front-proxy-ca"}) {
    OR_RETURN(auto ca, pki::load_authority(keys_dir(here.masters.front()), name));
    OR_RETURN(auto next, pki::prolong(ca, now));
    for (const auto& dir : dirs)
      take_authority(dir + "/" + name + ".crt", next, found);
  }
  return report("cluster", found);
}

/// With a CA of this directory if there is one, so that no master needs to run.
result<checkup::findings> renew_any_node(const settings::node& with, const holdings& here,
                                         instant now) {
  OR_RETURN(auto old, pki::load_credential(keys_dir(with), "node"));
  for (const auto& m : here.masters) {
    OR_RETURN(auto ca, pki::load_authority(keys_dir(m), "ca"));
    if (!old.cert.signed_by(ca.cert()))
      continue;
    OR_RETURN(auto made, ca.issue(old.cert.about(), now, m.certificate_duration));
    const directory_lock lock{keys_dir(with)};
    CHECK_RETURN(pki::replace(made, keys_dir(with), "node"));
    return checkup::findings{renewed_finding("node", "was to be renewed", made.cert)};
  }
  return renew_node(with, now);
}

result<int> renew_all(const std::string& data_dir, const renew_options& o, instant now) {
  OR_RETURN(auto here, holdings_of(data_dir));
  if (now < earliest_true_day)
    return failure{.message = "nothing is renewed: this machine's clock says "
                              + api::format_time(now) + "; set it (`timedatectl set-ntp true`)"};
  bool good = true;
  if (o.authorities) {
    OR_RETURN(good, renew_authorities(data_dir, here, now));
  }
  for (const auto& m : here.masters) {
    for (const char* name : {"/ca.crt", "/front-proxy-ca.crt"}) {
      OR_RETURN(auto ca, read_certificate(keys_dir(m) + name));
      if (auto problem = judge_authority(keys_dir(m) + name, ca, now); problem && !ca.valid_at(now))
        return failure{.message = problem->found + "; " + problem->fix};
    }
    OR_RETURN(auto state, repair_master(m, o.drop_names ? occasion::afresh : occasion::asked, now));
    good = report("master " + m.name, state.found) && good;
  }
  for (const auto& n : here.nodes) {
    auto found = renew_any_node(n, here, now);
    if (!found)
      std::cerr << "troupe: renew the certificate of the node " + n.name + ": "
                     + found.error().message
                << std::endl;
    good = found && report("node " + n.name, *found) && good;
  }
  if (good && o.authorities)
    std::cout << "Masters and nodes fetch the renewed CA from this master while it runs. Restart "
                 "each of them after that, and hand out new kubeconfigs, before the old CA ends."
              << std::endl;
  return good ? 0 : 1;
}

} // namespace
} // namespace troupe::renewal

namespace troupe::program {

command certificates_renew_command(options& line) {
  auto o = std::make_shared<renewal::renew_options>();
  line.add("--ca", o->authorities, "also the CAs' certificates: the same keys, for ten years");
  line.add("--drop-old-names", o->drop_names, "leave out names that no setting asks for any more");
  return [o](const common_options& common) {
    return renewal::renew_all(common.data_dir, *o, std::chrono::system_clock::now());
  };
}

} // namespace troupe::program
