// What the command line of `troupe chaos run` asks for.
#pragma once

#include "actors/chaos/run/read.hpp"
#include "actors/chaos/run/shrink.hpp"
#include "actors/main/chaos/target.hpp"

namespace troupe::program {

struct run_wishes : chaos_wishes {
  std::string scenario; // a name, a file, or "-"
  chaos::short_form own{.ns = {}};
  std::string lasts;
  std::string only;
  std::string image;
  std::uint64_t seed = 0;
  bool seeded = false;
  std::uint32_t times = 1;
  bool shrink = false;
  bool keep = false;
  bool quiet = false;
  std::string spare;
  std::string id;
  std::string format;
  std::string json_file;
  std::string junit_file;
  std::string html_file;

  void add(options& line);
};

/// Fails with bad_request. `ns` is that of the short form without -n.
result<chaos::scenario> wished_scenario(const run_wishes& o, const std::string& ns);
/// Of --only; none: it was not given.
result<std::optional<chaos::fault_numbers>> wished_faults(const run_wishes& o);
/// For a POSIX shell. `data_dir` is left out when it is empty.
std::string repeating_command(const run_wishes& o, const std::string& data_dir,
                              const std::optional<chaos::fault_numbers>& only);

} // namespace troupe::program
