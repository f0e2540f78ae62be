#include "actors/main/upkeep/machine.hpp"

#include "actors/main/upkeep/judges.hpp"
#include "config/base/encoding.hpp"
#include "config/pki/files.hpp"
#include "config/settings/settings.hpp"
#include "runtime/containerd/config.hpp"
#include "runtime/preflight/survey.hpp"

#include <climits>
#include <filesystem>
#include <unistd.h>

namespace troupe::upkeep {
namespace {

/// A member that is called after its host notes that in a file, to notice a change after a reboot.
checkup::findings look_at_host_name(const std::string& member, const std::string& note) {
  char text[HOST_NAME_MAX + 1] = {};
  if (gethostname(text, HOST_NAME_MAX) != 0)
    return {};
  const std::string host = text;
  std::error_code none;
  const bool noted = std::filesystem::exists(note, none);
  if (is_named_after(member, host)) {
    if (!noted) // tried again in the next round; a disk that takes nothing has its own check
      (void)pki::write_file(note, host + "\n", pki::secrecy::open);
    return {};
  }
  if (!noted)
    return {};
  return {{checkup::severity::degraded, "HostNameChanged",
           "the host is now called " + host + ", but the cluster still knows it as " + member,
           "hostnamectl set-hostname " + member + "; or, to keep both names: rm " + note}};
}

template <class T> result<values> stored_values(const std::string& bytes) {
  OR_RETURN(auto text, to_utf8(bytes));
  OR_RETURN(auto stored, settings::parse<T>(text));
  return values_in(settings::dump(stored));
}

/// The file is parsed again only when its bytes change.
template <class T> class settings_check {
public:
  explicit settings_check(const T& with)
      : file_(with.data_dir + "/config.yaml")
      , bytes_(pki::read_file(file_).value_or({}))
      , at_start_(stored_values<T>(bytes_)) {
    for (auto& line : settings::without_effect(with))
      idle_.push_back({checkup::severity::degraded, "SettingHasNoEffect", std::move(line),
                       "take it out of " + file_ + " or of the command line, and restart"});
  }

  checkup::findings operator()() {
    if (at_start_) // else the process got its settings in another way
      compare();
    auto out = idle_;
    out.insert(out.end(), edits_.begin(), edits_.end());
    return out;
  }

private:
  void compare() {
    auto bytes = pki::read_file(file_);
    if (bytes && *bytes == bytes_)
      return;
    bytes_ = bytes.value_or("\n");
    // Not the error: it may quote a token.
    if (auto now = stored_values<T>(bytes_); bytes && now)
      edits_ = judge_edits(*at_start_, *now, file_);
    else
      edits_ = {{checkup::severity::degraded, "SettingsUnreadable",
                 file_ + " is missing or wrong, so the next start will fail",
                 "restore or correct it; `troupe preflight --config " + file_
                   + (std::is_same_v<T, settings::master> ? " master" : " node")
                   + "` names the mistake"}};
  }

  std::string file_;
  std::string bytes_;
  result<values> at_start_;
  checkup::findings idle_;
  checkup::findings edits_;
};

} // namespace

void add_needs(const settings::master& with, preflight::needs& to) {
  to.store = with.etcd_servers.empty();
  to.data_dir = std::filesystem::absolute(with.data_dir);
  to.listeners.push_back({"securePort", with.bind_address, with.api_port});
  to.listeners.push_back({"linkPort", with.bind_address, with.link_port});
  if (with.console_port != 0)
    to.listeners.push_back({"consolePort", with.bind_address, with.console_port});
}

void add_needs(const settings::node& with, preflight::needs& to) {
  constexpr std::string_view scheme = "unix://";
  to.containers = with.runtime != settings::runtime_kind::simulated;
  to.pod_network = to.containers && with.network != settings::pod_network::none;
  to.manage_firewall = with.manage_firewall;
  to.fail_swap_on = with.fail_swap_on;
  to.data_dir = std::filesystem::absolute(with.data_dir);
  to.listeners.push_back({"port", with.bind_address, with.port});
  to.runtime_socket =
    with.runtime_endpoint.substr(with.runtime_endpoint.starts_with(scheme) ? scheme.size() : 0);
  if (to.runtime_socket.empty()) {
    to.oci_runtime = with.oci_runtime;
    to.cni_folders = containerd::options{}.cni_bin;
  }
}

template <class T> void add_machine_checks(const T& with, checkup::checks& to) {
  preflight::needs wanted;
  add_needs(with, wanted);
  to.push_back({"machine", [wanted] { return judge_machine(wanted, preflight::glance(wanted)); }});
  to.push_back({"host-name", [name = with.name, note = with.data_dir + "/host-name"] {
                  return look_at_host_name(name, note);
                }});
  to.push_back({"settings", settings_check<T>{with}});
}
template void add_machine_checks(const settings::master&, checkup::checks&);
template void add_machine_checks(const settings::node&, checkup::checks&);

} // namespace troupe::upkeep
