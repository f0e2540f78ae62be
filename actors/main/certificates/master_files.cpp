#include "actors/main/certificates/master_files.hpp"

#include "actors/main/certificates/disk.hpp"
#include "actors/main/certificates/judge.hpp"
#include "config/pki/adoption.hpp"
#include "config/pki/ownership.hpp"

#include <algorithm>
#include <filesystem>

namespace troupe::renewal {
namespace {

/// One certificate of a master, and what it is judged by.
struct own_file {
  const settings::master& with;
  std::string name;
  const pki::authority& ca;
  occasion why;
  instant now;
};

result<pki::credential> reissue(const own_file& f, const pki::credential* old) {
  auto about = wanted_of(f.name, f.with);
  auto until = f.now + f.with.certificate_duration;
  if (old != nullptr && f.why != occasion::afresh && old->cert.who() == about.who)
    about = with_former(std::move(about), old->cert.about());
  if (old != nullptr && f.why < occasion::asked) // the clock may be behind
    until = std::max(until, old->cert.not_after());
  OR_RETURN(auto made, issue_until(f.ca, about, until));
  // What is not ours stays, and ours is written beside it.
  CHECK_RETURN(old != nullptr ? pki::replace(made, keys_dir(f.with), f.name)
                              : pki::add(made, keys_dir(f.with), f.name));
  return made;
}

result<pki::credential> repair_one(const own_file& f, checkup::findings& told) {
  const auto dir = keys_dir(f.with);
  auto old = pki::load_credential(dir, f.name);
  if ((!old && old.error().reason == reason::forbidden) || !f.ca.cert().valid_at(f.now))
    return old;
  const bool ours = old && old->cert.signed_by(f.ca.cert());
  std::string flaw;
  if (ours)
    flaw = flaw_of(old->cert, wanted_of(f.name, f.with),
                   last_quarter(old->cert, f.with.certificate_duration), f.now);
  else
    flaw = old ? "is not of this cluster's CA" : "cannot be used (" + old.error().message + ")";
  if (flaw.empty() && f.why >= occasion::asked)
    flaw = "was to be renewed";
  if (flaw.empty())
    return old;
  auto made = reissue(f, ours ? &*old : nullptr);
  if (made)
    told.push_back(renewed_finding(f.name, flaw, made->cert));
  if (made || !old)
    return made;
  told.push_back({.reason = "CertificateNotRenewed",
                  .found = "the certificate " + f.name + " " + flaw + ", and no new one could be "
                           + "written to " + dir + ": " + cause_of(made.error()),
                  .fix = "make that directory writable, or free some space there"});
  return old;
}

} // namespace

result<pki::credential> issue_until(const pki::authority& ca, const pki::subject& about,
                                    instant until) {
  auto from = ca.cert().not_before() + pki::backdated;
  return ca.issue(about, from, until - from);
}

admin_file admin_file_of(const settings::master& with) {
  admin_file out{with.data_dir + "/kubeconfig", with.cluster, server_of(with)};
  const std::string above = std::filesystem::path{with.data_dir}.parent_path();
  if (pki::is_taken(out.path) || !pki::is_taken(above + "/up.lock"))
    return out;
  auto theirs = read_certificate(above + "/pki/ca.crt");
  auto own = read_certificate(keys_dir(with) + "/ca.crt");
  if (theirs && own && own->public_key().same_public(theirs->public_key()))
    out.path = above + "/kubeconfig";
  return out;
}

result<master_state> repair_master(const settings::master& with, occasion why, instant now) {
  const auto dir = keys_dir(with);
  master_state out;
  OR_RETURN(auto ca, pki::load_authority(dir, "ca"));
  OR_RETURN(auto proxy_ca, pki::load_authority(dir, "front-proxy-ca"));
  auto problem = judge_authority(dir + "/ca.crt", ca.cert(), now);
  if (!problem)
    problem = judge_authority(dir + "/front-proxy-ca.crt", proxy_ca.cert(), now);
  if (problem)
    out.found.push_back(*problem);
  for (const std::string name : {api_name, peer_name, proxy_name}) {
    const directory_lock lock{dir};
    OR_RETURN(auto one,
              repair_one({with, name, name == proxy_name ? proxy_ca : ca, why, now}, out.found));
    out.own.emplace(name, std::move(one));
  }
  for (auto& one : keep_admin_file(admin_file_of(with), ca, why, now))
    out.found.push_back(std::move(one));
  return out;
}

result<void> write_master(const settings::master& with, const pki::shared_secrets& shared,
                          const std::optional<pki::credential>& peer, instant now) {
  const auto dir = keys_dir(with);
  const auto until = now + with.certificate_duration;
  auto about = wanted_of(api_name, with);
  // Clients may use any name of a serving certificate that this CA has signed before.
  if (auto had = read_certificate(dir + "/apiserver.crt"); had && had->signed_by(shared.ca.cert()))
    about = with_former(std::move(about), had->about());
  OR_RETURN(auto serving, issue_until(shared.ca, about, until));
  OR_RETURN(auto linking, peer ? result<pki::credential>{*peer}
                               : issue_until(shared.ca, wanted_of(peer_name, with), until));
  CHECK_RETURN(pki::add(shared, dir));
  CHECK_RETURN(pki::add(serving, dir, api_name));
  CHECK_RETURN(pki::add(linking, dir, peer_name));
  const admin_file file{with.data_dir + "/kubeconfig", with.cluster, server_of(with), true};
  for (const auto& one : keep_admin_file(file, shared.ca, occasion::start, now))
    if (one.is != checkup::severity::repaired)
      return failure{.message = one.found};
  return {};
}

} // namespace troupe::renewal
