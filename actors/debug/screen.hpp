// The debugger's answers as text for a terminal. Pure; throws json::exception for other trees.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include <cstddef>
#include <string>

namespace troupe::debug {

struct screen_form {
  std::string sort = "busy"; // or waiting, rate, restarts: marked ones first; or tree
  std::string filter;        // a part of PROCESS/PATH
  std::size_t rows = 0;      // of the terminal; 0: as many as it takes
  std::size_t columns = 0;   // likewise
  std::size_t scrolled = 0;  // actors left out at the top
  bool colors = false;
};

/// Of GET /troupe/actors: the Raft lane, who is missing, the newest restarts, the actors. Brings
/// `form.scrolled` into its range.
std::string top_screen(const nlohmann::json& picture, screen_form& form);

/// Of POST /troupe/debug/VERB: the pause, the rules, what waits.
std::string held_screen(const nlohmann::json& state);

} // namespace troupe::debug
