#include "actors/bench/cluster_loads.hpp"
#include "actors/bench/race.hpp"

#include <iomanip>
#include <sstream>

namespace troupe::bench {
namespace {

struct cluster_case {
  const char* name;
  headline judged_by;
  result<row> (*measure)(cluster&);
};
/// The cases of a stage follow each other on one fresh cluster.
using stage = std::vector<cluster_case>;

std::vector<stage> stages() {
  return {{{"rest", headline::memory, loads::rest}, {"failover", headline::delay, loads::failover}},
          {{"create_pod", headline::rate, loads::create_pod},
           {"create_pods", headline::rate, loads::create_pods},
           {"memory_pods", headline::memory, loads::memory_pods},
           {"get_pods", headline::rate, loads::get_pods},
           {"list_pods", headline::delay, loads::list_pods}},
          {{"bind_pod", headline::delay, loads::bind_pod},
           {"bind_pods", headline::rate, loads::bind_pods},
           {"anti_affinity", headline::rate, loads::anti_affinity},
           {"deployment_small", headline::rate, loads::deployment_small},
           {"deployment_large", headline::rate, loads::deployment_large}}};
}

std::string progress_of(const row& r, duration all_in_all) {
  std::ostringstream out;
  out << std::fixed << std::setprecision(1) << "  " << r.name << ": ";
  if (r.judged_by == headline::rate)
    out << r.ops_per_s << " /s, ";
  if (r.judged_by == headline::delay)
    out << r.p50_ms << " ms, ";
  out << (r.pss_bytes >> 20) << " MiB"
      << (r.cut_off > 0 ? ", cut off" : "") << " (" << milliseconds(all_in_all) / 1000
      << " s with its preparation)";
  return out.str();
}

/// One run of a stage on one system: a row for each case.
result<std::vector<row>> run_stage(const stage& cases, const options& with, patience& waiting,
                                   const std::optional<kubernetes_programs>& peer) {
  OR_RETURN(auto on, cluster::start(with, waiting, peer));
  std::vector<row> out;
  for (const auto& c : cases) {
    const auto from = steady();
    auto got = c.measure(*on);
    if (!got)
      return failure{.reason = got.error().reason,
                     .message = std::string{c.name} + " on " + on->servers().system + ": "
                                + got.error().message};
    got->bench = "cluster";
    got->name = c.name;
    got->system = on->servers().system;
    got->version = on->version();
    got->judged_by = c.judged_by;
    with.say(progress_of(*got, steady() - from));
    out.push_back(std::move(*got));
  }
  return out;
}

/// All runs of a stage, the systems in turn. Adds the medians of each case: ours, then the peer's.
result<void> race_stage(const stage& cases, const options& with, patience& waiting,
                        const std::optional<kubernetes_programs>& peer, std::vector<row>& into) {
  std::vector<std::vector<row>> ours(cases.size());
  std::vector<std::vector<row>> theirs(cases.size());
  for (std::uint32_t run = 1; run <= with.runs; ++run) {
    const auto which = ", run " + std::to_string(run) + " of " + std::to_string(with.runs);
    with.say("three fresh masters of troupe" + which);
    OR_RETURN(auto rows, run_stage(cases, with, waiting, std::nullopt));
    for (std::size_t i = 0; i < cases.size(); ++i)
      ours[i].push_back(std::move(rows[i]));
    if (!peer)
      continue;
    with.say("three fresh masters of kubernetes" + which);
    OR_RETURN(rows, run_stage(cases, with, waiting, peer));
    for (std::size_t i = 0; i < cases.size(); ++i) {
      note_ratios(ours[i].back(), rows[i]);
      theirs[i].push_back(std::move(rows[i]));
    }
  }
  for (std::size_t i = 0; i < cases.size(); ++i) {
    into.push_back(median_of(ours[i]));
    if (peer)
      into.push_back(median_of(theirs[i]));
  }
  return {};
}

} // namespace

std::vector<std::string> cluster_cases() {
  std::vector<std::string> out;
  for (const auto& cases : stages())
    for (const auto& c : cases)
      out.emplace_back(c.name);
  return out;
}

result<std::vector<row>> run_cluster(const options& with) {
  patience waiting;
  OR_RETURN(const auto directory, scratch::make(with.directory));
  std::optional<kubernetes_programs> peer;
  if (with.kubernetes) {
    OR_RETURN(peer, find_kubernetes(directory.path()));
  }
  const auto named = "," + with.only + ",";
  std::vector<row> out;
  for (auto& cases : stages()) {
    std::erase_if(cases, [&](const cluster_case& c) {
      return !with.only.empty() && named.find("," + std::string{c.name} + ",") == std::string::npos;
    });
    if (!cases.empty()) {
      CHECK_RETURN(race_stage(cases, with, waiting, peer, out));
    }
  }
  return out;
}

} // namespace troupe::bench
