// The part of a support bundle that needs no running cluster.
#include "actors/main/upkeep/machine.hpp"

#include "actors/main/bundle/gather.hpp"
#include "actors/main/upkeep/local.hpp"
#include "config/api/object.hpp"
#include "config/pki/certificate.hpp"
#include "config/pki/files.hpp"
#include "config/settings/settings.hpp"
#include "runtime/host/files.hpp"
#include "runtime/host/process.hpp"
#include "runtime/preflight/judge.hpp"
#include "runtime/preflight/survey.hpp"

#include <fstream>
#include <set>
#include <sys/mman.h>

namespace troupe::bundle {
namespace {

namespace fs = std::filesystem;

constexpr duration program_within = 5s;
constexpr std::size_t logs_of_members = 24U << 20; // shared among them

/// The whole lines of its last `most` bytes.
result<std::string> end_of(const fs::path& file, std::size_t most) {
  std::error_code why;
  const auto size = fs::file_size(file, why);
  if (why)
    return system_failure("read " + file.string(), why.value());
  std::ifstream in{file, std::ios::binary};
  if (!in)
    return system_failure("read " + file.string(), errno);
  std::string out(std::min<std::size_t>(size, most), '\0');
  in.seekg(static_cast<std::streamoff>(size - out.size()));
  in.read(out.data(), static_cast<std::streamsize>(out.size()));
  out.resize(static_cast<std::size_t>(in.gcount()));
  if (size > most)
    out = "(the beginning is left out)" + out.substr(std::min(out.find('\n'), out.size()));
  return out;
}

result<std::string> printed_by(const std::vector<std::string>& command, const contents& to) {
  OR_RETURN(auto limit, to.time_for(program_within));
  const runtime::descriptor output{memfd_create("output", MFD_CLOEXEC)};
  const auto path = "/proc/self/fd/" + std::to_string(output.get());
  OR_RETURN(auto child, runtime::process::start(command, path));
  const auto ended = child.wait(limit);
  if (ended == 0)
    return end_of(path, longest_log);
  return failure{.message = command.front() + ": "
                            + (ended ? runtime::describe_end(*ended) + ": "
                                         + runtime::text_of(path).substr(0, 200)
                                     : "it did not end in time")};
}

std::set<fs::path> files_in(const fs::path& dir) {
  std::set<fs::path> out;
  std::error_code why;
  for (fs::directory_iterator at{dir, why}, end; !why && at != end; at.increment(why))
    out.insert(at->path());
  return out;
}

/// Describes the certificates, and remembers the keys.
nlohmann::json certificates_in(const fs::path& dir, redactor& secrets) {
  auto out = nlohmann::json::object();
  for (const auto& file : files_in(dir)) {
    const auto text = fs::is_regular_file(file) ? pki::read_file(file).value_or({}) : "";
    const auto cert = pki::certificate::from_pem(text);
    if (file.extension() != ".crt") {
      secrets.remember(text);
    } else if (!cert) {
      out[file.filename()] = {{"message", cert.error().message}};
    } else {
      const auto about = cert->about();
      out[file.filename()] = {{"name", about.who.name},
                              {"groups", about.who.groups},
                              {"dns", about.dns},
                              {"ips", about.ips},
                              {"authority", cert->is_authority()},
                              {"notBefore", api::format_time(cert->not_before())},
                              {"notAfter", api::format_time(cert->not_after())}};
    }
  }
  return out;
}

std::string pki_of(const auto& with) {
  return with.pki_dir.empty() ? with.data_dir + "/pki" : with.pki_dir;
}

void take_kubeconfig(const std::string& file, on_machine& here) {
  if (auto as = kubeconfig::load(file); as && std::ranges::count(here.ways_in, *as) == 0)
    here.ways_in.push_back(std::move(*as));
}

member_at take(settings::master& with, on_machine& here, redactor&) {
  take_kubeconfig(with.data_dir + "/kubeconfig", here);
  return {"masters/" + with.name, with.reached_at(), with.api_port};
}

member_at take(settings::node& with, on_machine& here, redactor& secrets) {
  secrets.remember(std::exchange(with.join_token, {}));
  for (auto& header : with.static_url_headers)
    secrets.remember(std::exchange(header.second, hidden));
  if (here.node.empty()) {
    here.node = with.name;
    auto read = [&](const char* name) { return pki::read_file(pki_of(with) + name).value_or({}); };
    for (const auto& at : {with.api_endpoint, with.balancer})
      if (!at.empty())
        here.ways_in.push_back({.user = "system:node:" + with.name,
                                .server = "https://" + at,
                                .ca_pem = read("/ca.crt"),
                                .certificate_pem = read("/node.crt"),
                                .key_pem = read("/node.key"),
                                .server_name = "kubernetes"});
  }
  return {"nodes/" + with.name, with.address, with.port};
}

/// Returns its folder in the bundle.
template <class T>
std::string add_member(const upkeep::local_member& one, on_machine& here, preflight::needs& wanted,
                       contents& to) {
  auto with = settings::load<T>({.file = one.settings_file, .sets = {"dataDir=" + one.dir}});
  if (!with) { // the error may quote a token
    to.miss(one.settings_file, "these settings are not valid; `troupe preflight` says why");
    return (one.is_master ? "masters/" : "nodes/") + fs::path{one.dir}.filename().string();
  }
  here.members.push_back(take(*with, here, to.secrets));
  const auto folder = here.members.back().folder;
  upkeep::add_needs(*with, wanted);
  to.add_plain(folder + "/settings.yaml", redactor{}.clean(settings::dump(*with)));
  to.add_tree(folder + "/certificates.json", certificates_in(pki_of(*with), to.secrets));
  return folder;
}

std::string preflight_text(preflight::needs wanted) {
  wanted.listeners.clear(); // the processes hold their ports
  std::string out;
  for (const auto& one : preflight::judge(wanted, preflight::survey(wanted)))
    out += std::string{name_of(one.is)} + " " + std::string{one.check} + ": " + one.found
           + (one.mend.empty() ? "" : "; fix: " + one.mend) + '\n';
  return out;
}

void add_system(contents& to) {
  using words = std::vector<std::string>;
  for (const auto& [name, command] : std::initializer_list<std::pair<const char*, words>>{
         {"kernel", {"uname", "-a"}},
         {"addresses", {"ip", "address"}},
         {"routes", {"ip", "route", "show", "table", "all"}},
         {"nftables", {"nft", "list", "ruleset"}},
         {"iptables", {"iptables-save"}},
         {"disks", {"df", "-lh"}}})
    to.add_plain("machine/" + std::string{name} + ".txt", printed_by(command, to));
  for (const fs::path file : {"/etc/os-release", "/etc/resolv.conf"})
    to.add_plain("machine/" + file.filename().string(), end_of(file, longest_log));
  for (const std::string file : {"meminfo", "loadavg"})
    to.add_plain("machine/" + file, runtime::text_of("/proc/" + file));
}

/// Of masters and nodes that systemd or `troupe run` keeps running.
void add_service_logs(contents& to) {
  for (const std::string role : {"master", "node"}) {
    if (fs::exists("/run/systemd/system"))
      to.add_log("logs/journal-" + role + ".log",
                 printed_by({"journalctl", "--no-pager", "--output=short-iso", "--lines=20000",
                             "--unit=troupe-" + role},
                            to));
    for (const auto& name : {role + ".log", role + ".log.1"})
      if (std::error_code none; fs::exists("/var/log/troupe/" + name, none))
        to.add_log("logs/" + name, end_of("/var/log/troupe/" + name, longest_log));
  }
}

} // namespace

on_machine gather_machine(const std::string& data_dir, contents& to) {
  on_machine here;
  std::error_code none;
  take_kubeconfig(data_dir + "/kubeconfig", here);
  const auto members = upkeep::local_members(data_dir);
  if (members.empty())
    to.miss("settings and certificates", "this user finds no master or node in " + data_dir);
  const auto share = std::min(longest_log, logs_of_members / (2 * members.size() + 1));
  preflight::needs wanted{.data_dir = data_dir};
  for (const auto& one : members) {
    const auto folder = one.is_master ? add_member<settings::master>(one, here, wanted, to)
                                      : add_member<settings::node>(one, here, wanted, to);
    for (const fs::path name : {"log", "containerd/containerd.log"})
      if (fs::exists(one.dir / name, none))
        to.add_log(folder + "/" + name.filename().string(), end_of(one.dir / name, share));
  }
  if (fs::exists(data_dir + "/up.log", none) || fs::exists(data_dir + "/up.json", none)) {
    certificates_in(data_dir + "/pki", to.secrets);
    for (const auto& dir : files_in(data_dir))
      if (dir.filename().string().starts_with("balancer-"))
        to.add_log("logs/" + dir.filename().string() + ".log", end_of(dir / "log", share));
    if (fs::exists(data_dir + "/up.log", none))
      to.add_log("logs/up.log", end_of(data_dir + "/up.log", share));
  } else if (fs::exists("/run/systemd/system", none) || fs::exists("/var/log/troupe", none)) {
    add_service_logs(to);
  } else {
    to.miss("logs of the processes", "neither systemd nor `troupe run` keeps them here");
  }
  add_system(to);
  to.add_plain("machine/preflight.txt", preflight_text(wanted));
  return here;
}

} // namespace troupe::bundle
