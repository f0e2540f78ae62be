#include "netd/podnet/bgp/keeper.hpp"

#include "config/base/printable.hpp"
#include "netd/host/table.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <unistd.h>

namespace troupe::netd {

result<bgp_password> read_password_file(const std::string& path) {
  if (path.empty())
    return bgp_password{};
  const auto what = "bgpPasswordFile " + printable_line(path);
  const apart::owned_fd file{open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC)};
  std::array<char, 256> content{};
  const auto size = file ? read(file.get(), content.data(), content.size()) : -1;
  if (size < 0)
    return system_failure("read " + what, errno);
  auto out = bgp_password::read({content.data(), static_cast<std::size_t>(size)});
  if (!out)
    return failure{.reason = reason::invalid, .message = what + ": " + out.error().message};
  return out;
}

bird_keeper::bird_keeper(bgp_options options, bgp_site site, bgp_password password)
    : options_(std::move(options))
    , site_(std::move(site))
    , password_(std::move(password))
    , nodes_(site_.pod_ranges)
    , bird_(options_.folder) {}

void bird_keeper::note_repair(std::string found, std::string done) {
  found_.push_back(
    {checkup::severity::repaired, "NetworkRepaired", std::move(found), std::move(done)});
}

result<void> bird_keeper::keep_rules() {
  for (const auto& range : site_.pod_ranges) {
    OR_RETURN(const bool added, host::add_table_rule(range, bgp_table));
    if (added && has_rules_)
      note_repair("changed or removed: the routing rule for " + range.cidr(), "it was restored");
    has_run_ |= !added;
  }
  has_rules_ = true;
  return {};
}

result<void> bird_keeper::keep_running() {
  if (bird_.runs())
    return {};
  if (std::exchange(should_run_, false))
    note_repair("BIRD has ended", "it is started again; its routes have stayed");
  loaded_.clear();
  OR_RETURN(const bool adopted, bird_.adopt());
  if (!adopted) {
    CHECK_RETURN(check_bgp_port(site_.port, site_.pod_ranges));
    CHECK_RETURN(bird_.write_config(plan_.config));
    CHECK_RETURN(bird_.start(options_.program, has_run_));
    loaded_ = plan_.config;
  }
  has_run_ = should_run_ = true;
  return {};
}

result<session_states> bird_keeper::talk(const std::stop_token& stop) {
  auto ask = [&](const char* command) { return bird_.ask(command, options_.answer_within, stop); };
  if (loaded_ != plan_.config) {
    loaded_.clear(); // after a failure nobody knows
    CHECK_RETURN(bird_.write_config(plan_.config));
    CHECK_RETURN(ask("configure"));
    loaded_ = plan_.config;
  }
  OR_RETURN(const auto shown, ask("show protocols"));
  auto states = read_sessions(shown);
  if (std::ranges::any_of(states, [](const auto& one) { return one.second.disabled; }))
    CHECK_RETURN(ask("enable all"));
  return states;
}

result<session_states> bird_keeper::keep(const std::stop_token& stop) {
  CHECK_RETURN(keep_rules());
  CHECK_RETURN(keep_running());
  auto states = talk(stop);
  if (states || states.error().reason != reason::unavailable || stop.stop_requested())
    return states;
  if (bird_.runs()) {
    // Killed, it says nothing to its peers, and they keep its routes.
    CHECK_RETURN(bird_.end(SIGKILL));
    should_run_ = false;
    note_repair("BIRD did not answer", "it is replaced; its routes have stayed");
  }
  CHECK_RETURN(keep_running());
  return talk(stop);
}

checkup::findings bird_keeper::round(std::optional<roster> nodes, const std::stop_token& stop) {
  using checkup::severity;
  bool changed = nodes.has_value();
  if (nodes)
    nodes_ = std::move(*nodes);
  if (const auto password = read_password_file(options_.password_file))
    changed |= std::exchange(password_, *password) != *password;
  else
    found_.push_back({severity::degraded, "BGPPasswordUnusable", password.error().message,
                      "fix the file; until then the last password stays in use"});
  if (changed) {
    auto next = plan_bgp(site_, password_, nodes_);
    if (next.config.empty()) // as while its Node is being made again: BIRD goes on as it is
      next.config = std::move(plan_.config);
    plan_ = std::move(next);
  }
  const auto states = plan_.config.empty() ? session_states{} : keep(stop);
  if (!states) {
    found_.push_back({severity::degraded, "BGPFailed", states.error().message,
                      "see `journalctl -t troupe-bird`; it is tried again"});
    return std::exchange(found_, {});
  }
  const auto now = std::chrono::steady_clock::now().time_since_epoch();
  for (auto& f : watch_.judge(site_, plan_, *states, now, options_.patience)) {
    f.fix += "; see `birdc -s " + printable_line(options_.folder) + "/bird.ctl show protocols`";
    found_.push_back(std::move(f));
  }
  return std::exchange(found_, {});
}

} // namespace troupe::netd
