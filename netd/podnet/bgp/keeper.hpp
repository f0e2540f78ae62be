// Keeps a node's BIRD running with the right configuration, a round at a time. For one thread.
#pragma once

#include "netd/podnet/bgp/bird.hpp"
#include "netd/podnet/bgp/sessions.hpp"

namespace troupe::netd {

/// None if the path is empty. A failure names bgpPasswordFile.
result<bgp_password> read_password_file(const std::string& path);

class bird_keeper {
public:
  bird_keeper(bgp_options options, bgp_site site, bgp_password password);

  /// Makes the rules, adopts, starts or replaces BIRD, reloads it if its configuration has changed,
  /// and looks at its sessions. `nodes`: nothing if they are as before. Returns the repairs, and
  /// all that is wrong now.
  checkup::findings round(std::optional<roster> nodes, const std::stop_token& stop);
  /// See bird::ended.
  int ended() const { return bird_.ended(); }

private:
  result<void> keep_rules();
  result<void> keep_running();
  result<session_states> talk(const std::stop_token& stop);
  result<session_states> keep(const std::stop_token& stop);
  void note_repair(std::string found, std::string done);

  bgp_options options_;
  bgp_site site_;
  bgp_password password_; // the last that could be read
  roster nodes_;
  bgp_plan plan_;
  bird bird_;
  session_watch watch_;
  checkup::findings found_; // in this round
  std::string loaded_;      // the configuration that BIRD has
  bool has_rules_ = false;
  bool has_run_ = false;    // a BIRD, since the machine's start
  bool should_run_ = false; // this keeper has seen one run, and has not ended it
};

} // namespace troupe::netd
