// kubeconfig: a new one, for the administrator or a named user.
#include "actors/main/certificates/by_request.hpp"
#include "actors/main/certificates/disk.hpp"
#include "actors/main/certificates/holdings.hpp"
#include "actors/main/certificates/judge.hpp"
#include "actors/main/certificates/master_files.hpp"
#include "actors/main/commands/own_access.hpp"
#include "actors/main/program.hpp"
#include "config/api/object.hpp"
#include "config/pki/adoption.hpp"
#include "config/pki/files.hpp"
#include "config/pki/ownership.hpp"
#include "config/settings/values.hpp"

#include <algorithm>
#include <iostream>

namespace troupe::renewal {
namespace {

struct kubeconfig_options {
  std::string user;
  bool named = false; // --user was given, perhaps empty
  std::vector<std::string> groups;
  std::string ttl = "8760h";
  std::string server;
  std::string ns;
  std::string output;
  std::string through; // a kubeconfig that may approve requests
};

constexpr std::size_t longest_name = 64; // in X.509
constexpr auto all_powerful = "system:masters";

failure misuse(std::string why) {
  return {.reason = reason::bad_request, .message = std::move(why)};
}

result<pki::identity> identity_of(const kubeconfig_options& o) {
  if (!o.named)
    return pki::admin_subject().who;
  auto names = o.groups;
  names.push_back(o.user);
  for (const auto& name : names)
    if (name.empty() || name.size() > longest_name
        || std::ranges::any_of(name, [](unsigned char c) { return c < ' ' || c == 127; }))
      return misuse("read the name '" + name
                    + "': a user or group has 1 to 64 bytes, and no control characters");
  return pki::identity{o.user, o.groups};
}

/// Empty stays empty.
result<std::string> server_url(const std::string& given) {
  if (given.empty())
    return given;
  const bool bare = given.find("://") == std::string::npos;
  auto url = bare ? "https://" + given : given;
  if (bare && (given.find(':') == std::string::npos || given.ends_with(']')))
    url += ":6443";
  pki::subject name;
  if (auto at = kubeconfig::parse_server(url); !at || !at->tls || !add_name(name, at->host))
    return misuse("read --server '" + given + "': it must be HOST[:PORT] or https://HOST[:PORT]");
  return url;
}

/// As one word of a shell.
std::string shell_word(const std::string& text) {
  if (std::ranges::all_of(text, [](unsigned char c) {
        return std::isalnum(c) != 0 || std::string_view{"-_.:@"}.find(c) != std::string_view::npos;
      }))
    return text;
  std::string out = "'";
  for (char c : text)
    out += c == '\'' ? std::string{"'\\''"} : std::string{c};
  return out + "'";
}

void warn_if_uncovered(const settings::master& m, const std::string& server) {
  auto own = pki::load_credential(keys_dir(m), api_name);
  auto at = kubeconfig::parse_server(server);
  pki::subject host;
  if (!own || !at || !add_name(host, at->host))
    return;
  const auto has = own->cert.about();
  auto covers = [&](const auto& all, const auto& one) { return std::ranges::count(all, one) > 0; };
  const auto dot = host.dns.empty() ? std::string::npos : host.dns[0].find('.');
  if ((host.ips.empty() || !covers(has.ips, host.ips[0]))
      && (host.dns.empty() || !covers(has.dns, host.dns[0]))
      && (dot == std::string::npos || !covers(has.dns, "*" + host.dns[0].substr(dot))))
    std::cerr << "troupe: the API's certificate lacks " + at->host
                   + ", so clients will refuse it; add it to the setting certSANs of each master"
              << std::endl;
}

/// Fills in the cluster.
result<pki::credential> issue_here(const settings::master& m, const pki::identity& who,
                                   duration life, kubeconfig::access& out) {
  const instant now = std::chrono::system_clock::now();
  OR_RETURN(auto ca, pki::load_authority(keys_dir(m), "ca"));
  if (auto problem = judge_authority(keys_dir(m) + "/ca.crt", ca.cert(), now);
      problem && !ca.cert().valid_at(now))
    return failure{.message = problem->found + "; " + problem->fix};
  out.cluster = m.cluster;
  out.ca_pem = ca.cert().to_pem();
  if (out.server.empty()) // the note follows the running master, whatever its settings came from
    out.server = pki::read_file(admin_file_of(m).path + ".server").value_or(server_of(m));
  warn_if_uncovered(m, out.server);
  return ca.issue({.who = who}, now, std::min(life, ca.cert().not_after() - now));
}

result<pki::credential> issue_elsewhere(const program::common_options& common,
                                        const kubeconfig_options& o, const pki::identity& who,
                                        duration life, kubeconfig::access& out) {
  if (std::ranges::count(who.groups, all_powerful) > 0)
    return misuse("an administrator's kubeconfig is made on a master, and " + common.data_dir
                  + " is not a master's --data-dir; from here, name a user with --user and bind "
                    "the role cluster-admin to that user");
  if (life < 10min)
    return misuse("read --ttl: the API signs for 10m at least");
  OR_RETURN(auto as, program::own_access(common, o.through, {}));
  out.cluster = as.cluster;
  out.ca_pem = as.ca_pem;
  if (out.server.empty()) {
    out.server = as.server;
    out.server_name = as.server_name;
  }
  auto made = issue_by_request(as, who, life);
  if (!made)
    return failure{.message = "get a certificate from " + as.server + ": " + made.error().message};
  return made;
}

/// Only an unedited kubeconfig of the same user and cluster is replaced.
result<void> save_to(const std::string& file, const kubeconfig::access& what) {
  std::error_code none;
  if (pki::is_taken(file)) {
    auto ca = pki::certificate::from_pem(what.ca_pem);
    if (!std::filesystem::is_regular_file(std::filesystem::symlink_status(file, none))
        || !kubeconfig::is_replaceable(file, ca ? ca->public_key().public_hash() : "")
        || kubeconfig::load(file).value_or(what).user != what.user)
      return pki::in_the_way(file, "is not an unedited kubeconfig of " + what.user,
                             "name another file");
  }
  return kubeconfig::save(what, file);
}

void advise(const pki::credential& made, const std::string& ns) {
  const auto who = made.cert.who();
  std::cerr << "The certificate of " + who.name + " is valid until "
                 + api::format_time(made.cert.not_after())
                 + ". It does not renew itself, and it cannot be revoked."
            << std::endl;
  if (std::ranges::count(who.groups, all_powerful) > 0) {
    std::cerr << "Its holder may do everything until then. For rights that can be taken back, use "
                 "--user and a role binding."
              << std::endl;
    return;
  }
  std::cerr << "Give the user rights with a role binding, and delete that to take them back:"
            << std::endl
            << "  kubectl create rolebinding --namespace=" + (ns.empty() ? "default" : ns)
                 + " --clusterrole=edit --user=" + shell_word(who.name) + " edit-"
                 + made.secret.public_hash().substr(7, 8)
            << std::endl;
}

result<int> make_kubeconfig(const program::common_options& common, const kubeconfig_options& o) {
  OR_RETURN(auto who, identity_of(o));
  duration life{};
  if (auto good = settings::read(&life, settings::written_text(o.ttl)); !good || life < 1s)
    return misuse("read --ttl '" + o.ttl + "': it must be like 30m or 720h, and more than 0");
  if (o.ns.size() > 63
      || o.ns.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") != std::string::npos)
    return misuse("read --namespace '" + o.ns + "': up to 63 small letters, digits and '-'");
  kubeconfig::access out;
  out.user = who.name;
  out.ns = o.ns;
  OR_RETURN(out.server, server_url(o.server));
  auto here = o.through.empty() ? holdings_of(common.data_dir) : result<holdings>{holdings{}};
  if (!here && here.error().reason != reason::not_found)
    return here.error();
  OR_RETURN(auto made, here && !here->masters.empty()
                         ? issue_here(here->masters.front(), who, life, out)
                         : issue_elsewhere(common, o, who, life, out));
  out.certificate_pem = made.cert.to_pem();
  out.key_pem = made.secret.private_pem();
  if (!o.output.empty()) {
    CHECK_RETURN(save_to(o.output, out));
  } else if (!(std::cout << kubeconfig::encode(out) << std::flush)) {
    return failure{.message = "write the kubeconfig to standard output"};
  }
  advise(made, o.ns);
  return 0;
}

} // namespace
} // namespace troupe::renewal

namespace troupe::program {

command kubeconfig_command(options& line) {
  auto o = std::make_shared<renewal::kubeconfig_options>();
  line.add("--user", o->user, "whom it is for (default: the administrator)").tell(o->named);
  line.add("--group", o->groups, "a group of that user; may be repeated").needs("--user");
  line.add("--ttl", o->ttl, "how long it is valid, as 30m or 720h (8760h)");
  line.add("--server", o->server, "HOST[:PORT] or URL at which its holder reaches the API");
  line.add("-n,--namespace", o->ns, "the namespace of its context");
  line.add("--output", o->output, "write this file, with mode 0600, instead of printing");
  line.add("--kubeconfig", o->through, "ask the API with this one, instead of using the CA's key");
  return [o](const common_options& common) { return renewal::make_kubeconfig(common, *o); };
}

} // namespace troupe::program
