#include "actors/usage/pages.hpp"

namespace troupe::usage {
namespace {

/// Prometheus' text format wants the samples of one name together. Names that end in _total are
/// counters; values of names with _seconds are given in nanoseconds.
class exposition {
public:
  exposition() = default; // without times
  explicit exposition(instant at) : stamp_(' ' + std::to_string(at.time_since_epoch() / 1ms)) {}

  void add(const std::string& name, const std::string& labels, std::uint64_t value) {
    constexpr std::uint64_t billion = 1'000'000'000;
    auto text = name.find("_seconds") == std::string::npos
                  ? std::to_string(value)
                  : std::to_string(value / billion) + '.'
                      + std::to_string(billion + value % billion).substr(1);
    families_[name] +=
      name + (labels.empty() ? "" : '{' + labels + '}') + ' ' + text + stamp_ + '\n';
  }

  std::string text() const {
    std::string out;
    for (const auto& [name, lines] : families_)
      out += "# TYPE " + name + (name.ends_with("_total") ? " counter\n" : " gauge\n") + lines;
    return out;
  }

private:
  std::string stamp_;
  std::map<std::string, std::string> families_;
};

std::string labelled(std::initializer_list<std::pair<const char*, std::string_view>> all) {
  std::string out;
  for (const auto& [name, value] : all) {
    out += (out.empty() ? "" : ",") + std::string{name} + "=\"";
    for (char c : value) {
      if (c == '"' || c == '\\' || c == '\n')
        out += '\\';
      out += c == '\n' ? 'n' : c;
    }
    out += '"';
  }
  return out;
}

constexpr std::pair<const char*, std::uint64_t counters::*> of_every_group[] = {
  {"container_memory_usage_bytes", &counters::memory},
  {"container_memory_working_set_bytes", &counters::working_set},
  {"container_memory_rss", &counters::rss},
  {"container_memory_cache", &counters::cache},
  {"container_spec_memory_limit_bytes", &counters::memory_limit},
  {"container_oom_events_total", &counters::oom_kills},
  {"container_threads", &counters::threads}};

constexpr std::pair<const char*, std::uint64_t counters::*> of_limited_groups[] = {
  {"container_spec_cpu_quota", &counters::quota},
  {"container_spec_cpu_period", &counters::period},
  {"container_cpu_cfs_periods_total", &counters::periods},
  {"container_cpu_cfs_throttled_periods_total", &counters::throttled_periods},
  {"container_cpu_cfs_throttled_seconds_total", &counters::throttled}};

void add_traffic(exposition& to, const std::string& way, const std::string& labels,
                 const traffic& t) {
  auto name = "container_network_" + way;
  to.add(name + "_bytes_total", labels, t.bytes);
  to.add(name + "_packets_total", labels, t.packets);
  to.add(name + "_errors_total", labels, t.errors);
  to.add(name + "_packets_dropped_total", labels, t.dropped);
}

void add_group(exposition& to, const consumer& c, const std::string& labels, instant at) {
  if (!c.used)
    return;
  to.add("container_cpu_usage_seconds_total", labels + R"(,cpu="total")", c.used->cpu);
  to.add("container_start_time_seconds", labels, c.started.time_since_epoch().count());
  to.add("container_last_seen", labels, at.time_since_epoch() / 1s);
  for (const auto& [name, field] : of_every_group)
    to.add(name, labels, *c.used.*field);
  if (c.used->quota != 0)
    for (const auto& [name, field] : of_limited_groups)
      to.add(name, labels, *c.used.*field);
  for (const auto& i : c.interfaces) {
    auto with_name = labels + ',' + labelled({{"interface", i.name}});
    add_traffic(to, "receive", with_name, i.received);
    add_traffic(to, "transmit", with_name, i.sent);
  }
}

} // namespace

std::string resource_page(const reading& r) {
  exposition out{r.at};
  auto add = [&](const std::string& level, const consumer& c, const std::string& labels) {
    if (!c.used)
      return;
    out.add(level + "_cpu_usage_seconds_total", labels, c.used->cpu);
    out.add(level + "_memory_working_set_bytes", labels, c.used->working_set);
    if (level == "container")
      out.add("container_start_time_seconds", labels, c.started.time_since_epoch().count());
  };
  add("node", r.node, {});
  for (const auto& p : r.pods) {
    add("pod", p, labelled({{"namespace", p.ns}, {"pod", p.name}}));
    for (const auto& c : p.containers)
      add("container", c, labelled({{"container", c.name}, {"namespace", p.ns}, {"pod", p.name}}));
  }
  out.add("resource_scrape_error", {}, r.complete() ? 0 : 1);
  return out.text();
}

std::string volume_metrics(const disks::claim_uses& all) {
  exposition out;
  for (const auto& u : all) {
    if (!u.of.bound)
      continue;
    auto labels = labelled({{"namespace", u.of.ns}, {"persistentvolumeclaim", u.of.name}});
    auto add = [&](const std::string& name, std::int64_t value) {
      out.add("kubelet_volume_stats_" + name, labels, static_cast<std::uint64_t>(value));
    };
    add("capacity_bytes", u.of.size);
    add("available_bytes", u.available());
    add("used_bytes", u.bytes);
    add("inodes", u.inodes + u.free_inodes);
    add("inodes_free", u.free_inodes);
    add("inodes_used", u.inodes);
  }
  return out.text();
}

std::string cadvisor_page(const reading& r) {
  exposition out{r.at};
  auto labels = [](const std::string& group, const pod_reading& p, const container_reading& c) {
    return labelled({{"container", c.name},
                     {"id", group},
                     {"image", c.image},
                     {"name", c.id},
                     {"namespace", p.ns},
                     {"pod", p.name}});
  };
  out.add("machine_cpu_cores", {}, r.cpus);
  out.add("machine_memory_bytes", {}, r.node.used.value_or(counters{}).memory_limit);
  add_group(out, r.node, labels("/", {}, {}), r.at);
  for (const auto& p : r.pods) {
    add_group(out, p, labels(p.group, p, {}), r.at);
    for (const auto& c : p.containers) {
      add_group(out, c, labels(c.group, p, c), r.at);
      if (c.written)
        out.add("container_fs_usage_bytes", labels(c.group, p, c), *c.written);
    }
  }
  return out.text();
}

} // namespace troupe::usage
