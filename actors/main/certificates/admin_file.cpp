// The administrator's kubeconfig. PATH.server holds the server that the settings named when it was
// last looked at: a server that differs from it is the user's, and stays until the settings change.
#include "actors/main/certificates/disk.hpp"
#include "actors/main/certificates/judge.hpp"
#include "actors/main/certificates/master_files.hpp"
#include "config/api/object.hpp"
#include "config/kubeconfig/kubeconfig.hpp"
#include "config/pki/files.hpp"
#include "config/pki/ownership.hpp"

#include <algorithm>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>

namespace troupe::renewal {
namespace {

/// What is to be written, and why. No flaw: nothing.
struct rewrite {
  std::string flaw{};
  kubeconfig::access next{}; // without a certificate: it gets a new one
  bool loses_edits = false;
  instant until{};
};

struct admin_access {
  kubeconfig::access as;
  pki::certificate cert;
};

/// The administrator's context, which need not be the current one.
std::optional<admin_access> admin_in(const admin_file& file, const pki::authority& ca) {
  for (const auto& context : {std::string{}, "kubernetes-admin@" + file.cluster}) {
    auto as = kubeconfig::load(file.path, context);
    if (!as)
      continue;
    auto own = pki::read_credential(as->certificate_pem, as->key_pem);
    if (own && own->cert.who() == pki::admin_subject().who && own->cert.signed_by(ca.cert()))
      return admin_access{std::move(*as), own->cert};
  }
  return std::nullopt;
}

rewrite plan_rewrite(const admin_file& file, const pki::authority& ca, const std::string& noted,
                     occasion why, instant now) {
  rewrite out{.loses_edits = !kubeconfig::is_replaceable(file.path, ca.hash()),
              .until = now + pki::certificate_life};
  auto there = admin_in(file, ca);
  if (!there) {
    if (!pki::is_taken(file.path))
      out.flaw = "is missing";
    else if (why != occasion::routine) // else somebody may be editing it
      out.flaw = "is not the administrator's";
    out.loses_edits = !pki::read_file(file.path).value_or({}).empty();
    out.next.cluster = file.cluster;
    out.next.server = file.server;
    out.next.ca_pem = ca.cert().to_pem();
    return out;
  }
  auto& next = out.next = there->as;
  out.flaw = flaw_of(there->cert, pki::admin_subject(),
                     last_quarter(there->cert, pki::certificate_life), now);
  if (why < occasion::asked) // the clock may be behind
    out.until = std::max(out.until, there->cert.not_after());
  else if (out.flaw.empty())
    out.flaw = "was to be renewed";
  if (!out.flaw.empty())
    next.certificate_pem.clear();
  auto also = [&](const std::string& flaw) {
    out.flaw += (out.flaw.empty() ? "" : " and ") + flaw;
  };
  if (auto has = pki::certificate::from_pem(next.ca_pem); has && succeeds(ca.cert(), *has)) {
    also("has the CA's former certificate");
    next.ca_pem = ca.cert().to_pem();
  }
  if (why >= occasion::asked) // a command does not know the settings of the running master
    return out;
  if (next.server != file.server && (file.insists || noted != file.server)) {
    also("names the server " + next.server);
    out.loses_edits = out.loses_edits || next.server != noted;
    next.server = file.server;
  }
  if (next.cluster != file.cluster && !out.loses_edits) {
    also("names the cluster " + next.cluster);
    next.cluster = file.cluster;
  }
  return out;
}

/// Returns what it did.
result<std::string> perform(const std::string& path, rewrite r, const pki::authority& ca) {
  auto done = "wrote it again, for " + r.next.server;
  if (r.next.certificate_pem.empty()) {
    OR_RETURN(auto admin, issue_until(ca, pki::admin_subject(), r.until));
    r.next.certificate_pem = admin.cert.to_pem();
    r.next.key_pem = admin.secret.private_pem();
    done += " and until " + api::format_time(r.until);
  }
  if (r.loses_edits) {
    OR_RETURN(auto copy, keep_copy(path));
    done += "; the old one is " + copy;
  }
  struct stat was {};
  const bool existed = ::stat(path.c_str(), &was) == 0 && was.st_size > 0;
  CHECK_RETURN(kubeconfig::save(r.next, path));
  // Whoever was allowed to read it still is.
  if (existed
      && (::chown(path.c_str(), was.st_uid, was.st_gid) != 0
          || ::chmod(path.c_str(), was.st_mode & 0666U) != 0))
    done += "; only its owner may read it now";
  return done + "; copies of it do not change";
}

} // namespace

checkup::findings keep_admin_file(const admin_file& file, const pki::authority& ca, occasion why,
                                  instant now) {
  if (!ca.cert().valid_at(now) && pki::is_taken(file.path))
    return {};
  const directory_lock lock{std::filesystem::path{file.path}.parent_path()};
  const auto note = file.path + ".server";
  const auto noted = pki::read_file(note).value_or({});
  auto r = plan_rewrite(file, ca, noted, why, now);
  checkup::findings out;
  if (auto found = "the kubeconfig " + file.path + " " + r.flaw; !r.flaw.empty()) {
    auto done = perform(file.path, std::move(r), ca);
    if (!done)
      return {{.reason = "KubeconfigNotRenewed",
               .found = found + ", and no new one could be written: " + cause_of(done.error()),
               .fix = "make its directory writable, or free some space there"}};
    out.push_back({checkup::severity::repaired, "KubeconfigRenewed", found, *done});
  }
  if (noted != file.server && why < occasion::asked) // a failure costs one copy more
    (void)pki::write_file(note, file.server, pki::secrecy::secret);
  return out;
}

} // namespace troupe::renewal
