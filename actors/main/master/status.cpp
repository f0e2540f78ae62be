#include "actors/main/master/status.hpp"

#include "actors/controllers/event_ttl/surplus.hpp"
#include "actors/controllers/shell/dropped_events.hpp"
#include "actors/kernel/links/names.hpp"
#include "config/api/object.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::program {

void add_status(nlohmann::json& to, const settings::master& with, const master_status& now,
                const kernel::links& links) {
  to["address"] = with.reached_at();
  to["leader"] = now.leadership.leader_name;
  to["term"] = raw(now.leadership.term);
  const auto& known = now.masters;
  bool votes = std::find(known.voters.begin(), known.voters.end(), with.name) != known.voters.end();
  to["role"] = now.leadership.here ? "leader" : votes ? "follower" : "learner";
  to["api_port"] = with.api_port;
  const auto& store = now.store;
  to["store"] = {{"read_only", store.read_only},
                 {"why", store.why},
                 {"free_bytes", store.free_bytes},
                 {"reserve_bytes", store.reserve_bytes}};
  auto& certificates = to["certificates"] = nlohmann::json::array();
  for (const auto& [name, one] : now.certificates)
    certificates.push_back({{"name", name}, {"expires", api::format_time(one.cert.not_after())}});
  auto& all = to["masters"] = nlohmann::json::array();
  for (const auto& m : known.all)
    all.push_back({{"name", m.name},
                   {"address", m.address},
                   {"voter", std::find(known.voters.begin(), known.voters.end(), m.name)
                               != known.voters.end()}});
  auto& told = to["links"] = nlohmann::json::array();
  auto is_master = [&](const std::string& name) {
    return name == with.name || std::ranges::count(known.all, name, &settings::peer::name) > 0;
  };
  for (const auto& [name, l] : kernel::by_process(links, is_master))
    told.push_back(
      {{"peer", name}, {"up", l.up}, {"refused", l.refused}, {"dropped_tells", l.dropped_tells}});
}

std::string metrics_of(const master_status& now) {
  const auto& store = now.store;
  auto gauge = [](const std::string& name, std::uint64_t value) {
    return "# TYPE " + name + " gauge\n" + name + " " + std::to_string(value) + "\n";
  };
  return gauge("troupe_store_read_only", store.read_only ? 1 : 0)
         + gauge("troupe_store_free_bytes", store.free_bytes)
         + gauge("troupe_store_reserve_bytes", store.reserve_bytes)
         + "# TYPE troupe_events_deleted_early_total counter\ntroupe_events_deleted_early_total "
         + std::to_string(event_ttl::surplus_deleted) + "\n"
         + "# TYPE troupe_events_dropped_total counter\ntroupe_events_dropped_total "
         + std::to_string(control::dropped_events) + "\n" + renewal::metrics_of(now.certificates);
}

} // namespace troupe::program
