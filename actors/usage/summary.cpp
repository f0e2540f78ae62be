#include "actors/usage/pages.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::usage {
namespace {

using nlohmann::json;

json network_of(const std::vector<interface>& all, const std::string& time) {
  auto describe = [](const interface& i) {
    return json{{"name", i.name},
                {"rxBytes", i.received.bytes},
                {"rxErrors", i.received.errors},
                {"txBytes", i.sent.bytes},
                {"txErrors", i.sent.errors}};
  };
  auto usual = std::ranges::find(all, "eth0", &interface::name);
  auto out = describe(usual == all.end() ? all.front() : *usual);
  out["time"] = time;
  for (const auto& i : all)
    out["interfaces"].push_back(describe(i));
  return out;
}

json stats_of(const consumer& c, const std::string& time) {
  json out{{"startTime", api::format_time(c.started)}};
  if (!c.used)
    return out;
  const auto& u = *c.used;
  out["cpu"] = {{"time", time}, {"usageCoreNanoSeconds", u.cpu}};
  if (c.window > 0s)
    out["cpu"]["usageNanoCores"] = c.nanocores;
  out["memory"] = {
    {"time", time},      {"usageBytes", u.memory}, {"workingSetBytes", u.working_set},
    {"rssBytes", u.rss}, {"pageFaults", u.faults}, {"majorPageFaults", u.major_faults}};
  if (u.memory_limit != 0)
    out["memory"]["availableBytes"] = u.memory_limit - std::min(u.memory_limit, u.working_set);
  if (!c.interfaces.empty())
    out["network"] = network_of(c.interfaces, time);
  return out;
}

json disk_of(const disk_reading& d, std::uint64_t used, const std::string& time) {
  return {{"time", time},      {"capacityBytes", d.bytes}, {"availableBytes", d.available},
          {"usedBytes", used}, {"inodes", d.inodes},       {"inodesFree", d.inodes_available}};
}

/// By the uid of the pod.
std::map<std::string, json> volumes_of(const disks::claim_uses& all) {
  std::map<std::string, json> out;
  for (const auto& u : all)
    for (const auto& [uid, name] : u.pods)
      out[uid].push_back({{"name", name},
                          {"pvcRef", {{"name", u.of.name}, {"namespace", u.of.ns}}},
                          {"time", api::format_time(u.at)},
                          {"capacityBytes", u.of.size},
                          {"availableBytes", u.available()},
                          {"usedBytes", u.bytes},
                          {"inodes", u.inodes + u.free_inodes},
                          {"inodesFree", u.free_inodes},
                          {"inodesUsed", u.inodes}});
  return out;
}

} // namespace

std::string summary_page(const reading& r) {
  auto time = api::format_time(r.at);
  json out{{"node", stats_of(r.node, time)}, {"pods", json::array()}};
  out["node"]["nodeName"] = r.node.name;
  if (r.disk.bytes != 0) {
    out["node"]["fs"] = disk_of(r.disk, r.disk.bytes - r.disk.available, time);
    out["node"]["fs"]["inodesUsed"] = r.disk.inodes - r.disk.inodes_available;
  }
  auto volumes = volumes_of(r.claims);
  for (const auto& p : r.pods) {
    auto& pod = out["pods"].emplace_back(stats_of(p, time));
    pod["podRef"] = {{"name", p.name}, {"namespace", p.ns}, {"uid", p.id}};
    if (auto own = volumes.extract(p.id))
      pod["volume"] = std::move(own.mapped());
    pod["containers"] = json::array();
    for (const auto& c : p.containers) {
      auto& container = pod["containers"].emplace_back(stats_of(c, time));
      container["name"] = c.name;
      if (c.written)
        container["rootfs"] = disk_of(r.disk, *c.written, time);
    }
  }
  return out.dump(-1, ' ', false, json::error_handler_t::replace); // an interface's name is bytes
}

} // namespace troupe::usage
