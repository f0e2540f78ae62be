#include "actors/usage/reading.hpp"

#include "config/api/views/reader.hpp"

namespace troupe::usage {
namespace {

constexpr duration shortest_window = 500ms; // the machine counts in hundredths of a second

void sum_up(pod_reading& p) {
  for (const auto& c : p.containers) {
    if (!c.used)
      continue;
    auto& sum = p.used ? *p.used : p.used.emplace();
    for (auto field : {&counters::cpu, &counters::memory, &counters::working_set, &counters::rss})
      sum.*field += *c.used.*field;
  }
}

} // namespace

bool reading::complete() const {
  for (const auto& p : pods)
    for (const auto& c : p.containers)
      if (!c.used)
        return false;
  return true;
}

void reading::add(const std::vector<runtime::usage>& of_runtime) {
  std::map<std::string_view, const runtime::usage*> by_id;
  for (const auto& u : of_runtime)
    by_id[u.container_id] = &u;
  for (auto& p : pods) {
    for (auto& c : p.containers) {
      const auto* u = by_id[c.id];
      if (u == nullptr)
        continue;
      c.written = u->disk_bytes;
      if (!c.used && u->at != instant{}) // one that has ended has no time
        c.used =
          counters{u->cpu_nanoseconds, u->memory_usage, u->memory_working_set, u->memory_rss};
    }
    if (!p.used)
      sum_up(p);
  }
}

pod_reading outline_of(const api::object& pod) {
  auto status = views::reader::of(pod).value_or({})["status"];
  pod_reading out;
  out.name = pod.meta.name;
  out.ns = pod.meta.ns;
  out.id = pod.meta.uid;
  out.started = status["startTime"].time().value_or(instant{});
  for (const char* list :
       {"initContainerStatuses", "containerStatuses", "ephemeralContainerStatuses"})
    status[list].each([&](views::reader one) {
      auto started = one["state"]["running"]["startedAt"].time();
      auto id = one["containerID"].view();
      if (!started || id.empty())
        return;
      auto& c = out.containers.emplace_back();
      c.name = one["name"].text();
      c.id = id.substr(id.rfind('/') + 1);
      c.started = *started;
      c.image = one["image"].text();
    });
  return out;
}

void rates::apply(reading& to) {
  auto before = std::exchange(marks_, {}); // who is not in this reading is forgotten
  auto rate = [&](consumer& c) {
    if (!c.used)
      return;
    auto& marks = marks_[c.id] = std::move(before[c.id]);
    if (!marks.empty() && marks.back().cpu > c.used->cpu) // its group was made anew
      marks.clear();
    while (marks.size() > 1 && to.steady - marks[1].steady >= usual_window)
      marks.pop_front();
    mark from{to.steady, 0};
    if (!marks.empty() && to.steady - marks.front().steady >= shortest_window)
      from = marks.front();
    else if (auto age = to.at - c.started; age > 0s && age < 2 * usual_window)
      from.steady -= std::max(age, shortest_window);
    c.window = to.steady - from.steady;
    if (c.window > 0s)
      c.nanocores = static_cast<std::uint64_t>(static_cast<double>(c.used->cpu - from.cpu) * 1e9
                                               / static_cast<double>(c.window.count()));
    marks.push_back({to.steady, c.used->cpu});
  };
  rate(to.node);
  for (auto& p : to.pods) {
    rate(p);
    for (auto& c : p.containers)
      rate(c);
  }
}

} // namespace troupe::usage
