#include "actors/main/install/units.hpp"

#include "actors/main/install/unit_templates.hpp"
#include "config/pki/files.hpp"
#include "config/pki/ownership.hpp"
#include "runtime/host/process.hpp"

#include <algorithm>
#include <filesystem>
#include <unistd.h>

namespace troupe::install {
namespace {

constexpr std::string_view unit_mark = "# Written by troupe, which replaces and removes it. "
                                       "For changes use `systemctl edit`.\n";
constexpr duration systemctl_within = 3min;

std::string local_unit(role r) { return "/etc/systemd/system/" + unit_name(r); }

std::string packaged_text(role r) {
  for (const std::string prefix : {"/usr/local", "/usr", ""})
    if (auto text = runtime::text_of(prefix + "/lib/systemd/system/" + unit_name(r)); !text.empty())
      return text;
  return {};
}

result<void> systemctl(std::vector<std::string> words) {
  words.insert(words.begin(), "systemctl");
  return runtime::run(words, systemctl_within);
}

bool has_unit(role r) { return has_packaged_unit(r) || pki::is_taken(local_unit(r)); }

} // namespace

bool has_systemd() { return access("/run/systemd/system", F_OK) == 0; }

std::string unit_name(role r) { return "troupe-" + std::string{join::text_of(r)} + ".service"; }

result<std::string> unit_text(role r, const std::string& program) {
  const bool plain = std::ranges::all_of(program, [](unsigned char c) {
    return std::isalnum(c) != 0
           || std::string_view{"/._+-"}.find(static_cast<char>(c)) != std::string::npos;
  });
  if (!plain || program.starts_with("/tmp/") || program.starts_with("/var/tmp/"))
    return failure{.reason = reason::invalid,
                   .message = "write a unit for " + program + ": "
                              + (plain ? "a unit does not see temporary directories"
                                       : "its path may only have letters, digits and /._+-")
                              + "; move it to /opt/troupe or /usr/local/bin"};
  std::string out = r == role::master ? master_unit_template : node_unit_template;
  using place = std::pair<std::string_view, std::string_view>;
  for (auto [name, value] : {place{"@CMAKE_INSTALL_FULL_BINDIR@/troupe", program},
                             place{"@CMAKE_INSTALL_FULL_SYSCONFDIR@", "/etc"},
                             place{"@CMAKE_INSTALL_FULL_LOCALSTATEDIR@", "/var"}})
    for (auto at = out.find(name); at != std::string::npos; at = out.find(name, at))
      out.replace(at, name.size(), value);
  return std::string{unit_mark} + out;
}

bool has_packaged_unit(role r) { return !packaged_text(r).empty(); }

std::string written_unit(role r) {
  return runtime::text_of(local_unit(r)).starts_with(unit_mark) ? local_unit(r) : std::string{};
}

pid_t pid_of_unit(role r) {
  for (const auto& one : processes_of(r))
    if (runtime::text_of("/proc/" + std::to_string(one.pid) + "/cgroup").find("/" + unit_name(r))
        != std::string::npos)
      return one.pid;
  return 0;
}

result<void> enable_unit(role r, const std::string& program) {
  const auto fits =
    packaged_text(r).find("ExecStart=" + program + " --data-dir " + installed(r).dir + " ")
    != std::string::npos;
  if (fits && !written_unit(r).empty()) {
    CHECK_RETURN(systemctl({"disable", unit_name(r)})); // its link leads to the written file
    unlink(local_unit(r).c_str());
  } else if (!fits && (!written_unit(r).empty() || !pki::is_taken(local_unit(r)))) {
    OR_RETURN(auto text, unit_text(r, program));
    CHECK_RETURN(pki::write_file(local_unit(r), text, pki::secrecy::open));
  }
  CHECK_RETURN(systemctl({"daemon-reload"}));
  return systemctl({"enable", unit_name(r)});
}

result<void> order_unit(const std::string& verb, role r) {
  return verb == "stop" && !has_unit(r) && pid_of_unit(r) == 0 ? result<void>{}
                                                               : systemctl({verb, unit_name(r)});
}

result<void> withdraw_unit(role r) {
  if (has_systemd()) {
    CHECK_RETURN(order_unit("stop", r));
    if (has_unit(r))
      CHECK_RETURN(systemctl({"disable", unit_name(r)}));
    (void)systemctl({"reset-failed", unit_name(r)}); // it fails when the unit has not
  }
  const auto file = written_unit(r);
  if (file.empty())
    return {};
  if (unlink(file.c_str()) != 0)
    return system_failure("remove " + file, errno);
  return has_systemd() ? systemctl({"daemon-reload"}) : result<void>{};
}

void forget_withdrawn_units() {
  if (has_systemd())
    (void)systemctl({"daemon-reload"}); // nothing but a line of `systemctl list-units --all` is left
}

} // namespace troupe::install
