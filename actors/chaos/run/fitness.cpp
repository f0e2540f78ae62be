#include "actors/chaos/run/fitness.hpp"

#include "actors/chaos/model/span.hpp"
#include "actors/chaos/run/victims.hpp"

#include <algorithm>

namespace troupe::chaos {

result<std::vector<planned_fault>> plan_of(const scenario& what, const run_options& with) {
  if (what.majority && !with.majority)
    return failure{.reason = reason::bad_request,
                   .message = what.name
                              + " takes a majority of the masters, so the API is down meanwhile; "
                                "to agree, add --majority"};
  OR_RETURN(auto all, schedule_of(what, with.seed));
  if (!with.only)
    return all;
  for (auto number : *with.only)
    if (number == 0 || number > all.size())
      return failure{.reason = reason::bad_request,
                     .message = "there is no fault " + std::to_string(number) + ": this seed has "
                                + std::to_string(all.size()) + " in " + span_text(what.lasts)
                                + "; give the --seed and --for of the run that had it"};
  std::erase_if(all, [&](const planned_fault& f) { return !with.only->contains(f.number); });
  return all;
}

std::string unfit(const picture& cluster, const scenario& what, const std::string& spare) {
  const auto masters = std::ranges::count(cluster.processes, true, &seen_process::master);
  const auto nodes = std::ssize(cluster.processes) - masters;
  auto sizes = [](std::int64_t m, std::int64_t n) {
    return std::to_string(m) + (m == 1 ? " master and " : " masters and ") + std::to_string(n)
           + (n == 1 ? " node" : " nodes");
  };
  if (masters < what.least_masters || nodes < what.least_nodes)
    return what.name + " needs " + sizes(what.least_masters, what.least_nodes)
           + ", and the cluster has " + sizes(masters, nodes) + "; `troupe up --masters "
           + std::to_string(what.least_masters) + " --nodes " + std::to_string(what.least_nodes)
           + "` starts one that fits";
  std::string why;
  for (const auto& rule : what.faults) {
    const auto reason = hopeless(cluster, rule, spare);
    if (reason.empty())
      return {};
    why += describe(rule) + ": " + reason + "; ";
  }
  return "no fault can be done: " + why + "choose another scenario or cluster";
}

} // namespace troupe::chaos
