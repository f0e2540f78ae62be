#include "actors/chaos/record/format.hpp"

#include "actors/chaos/report/data.hpp"
#include "config/base/shorten.hpp"

#include <algorithm>

namespace troupe::chaos::record {
namespace {

using nlohmann::json;

constexpr std::size_t least_part = 8U << 10; // bytes
constexpr std::size_t largest_part = 64U << 10;
constexpr std::size_t longest_text = 400;
constexpr std::size_t longest_sentence = 4000;
constexpr std::size_t most_series = 16;
constexpr std::size_t seconds_a_part = 120;
constexpr duration counts_settle = 30s; // a request counts for the second in which it was sent

bool has_room(std::size_t bytes, lane of) {
  if (of == lane::phase || of == lane::invariant)
    return bytes < most_bytes;
  return bytes < (of == lane::fault ? most_bytes / 4 * 3 : most_bytes / 2);
}

json with_short_texts(json tree, std::size_t most) {
  if (tree.is_string())
    return shortened(tree.get_ref<const std::string&>(), most);
  if (tree.is_structured())
    for (auto& inner : tree)
      inner = with_short_texts(std::move(inner), most);
  return tree;
}

/// Moves `at` over the events that it gives, and counts their bytes.
json take_events(const outcome& o, cursor& at) {
  auto out = json::array();
  for (auto end = at.bytes + largest_part; at.events < o.events.size() && at.bytes < end;
       ++at.events) {
    if (!has_room(at.bytes, o.events[at.events].lane)) {
      ++at.left_out;
      continue;
    }
    out.push_back(with_short_texts(json_of(o, o.events[at.events]), longest_text));
    at.bytes += safe_dump(out.back()).size() + 1;
  }
  return out;
}

json requests_between(const outcome& o, const cursor& from, std::size_t end) {
  auto slice = [&](const std::vector<std::uint32_t>& all) {
    const auto first = std::min(from.seconds, all.size());
    const auto some = std::span{all}.subspan(first, std::min(end, all.size()) - first);
    return std::vector<std::uint32_t>{some.begin(), some.end()};
  };
  auto out = json::array();
  for (const auto& s : std::span{o.requests}.first(std::min(o.requests.size(), most_series)))
    if (std::min(end, s.good.size()) > from.seconds && has_room(from.bytes, lane::fault))
      out.push_back({{"name", shortened(s.name, longest_text)},
                     {"from", from.seconds},
                     {"good", slice(s.good)},
                     {"failed", slice(s.failed)}});
  return out;
}

json map_of(const outcome& o, const std::string& name, const char* role, json data) {
  return {{"metadata",
           {{"name", name}, {"labels", {{"troupe.io/chaos", role}, {"troupe.io/run", o.id}}}}},
          {"data", std::move(data)}};
}

} // namespace

std::string head_path(const std::string& id) { return std::string{maps} + "/run-" + id; }

std::string heads_path() { return std::string{maps} + "?labelSelector=troupe.io/chaos%3Drun"; }

std::string parts_path(const std::string& id) {
  return std::string{maps} + "?labelSelector=troupe.io/chaos%3Dpart,troupe.io/run%3D" + id;
}

std::optional<part> next_part(const outcome& o, const cursor& from, instant now) {
  const auto settled =
    static_cast<std::size_t>(std::max<duration>(now - o.began - counts_settle, 0s) / 1s);
  auto after = from;
  auto events = take_events(o, after);
  after.seconds = std::clamp(settled, from.seconds, from.seconds + seconds_a_part);
  const bool due = after.bytes - from.bytes >= least_part
                   || after.seconds - from.seconds == seconds_a_part
                   || after.left_out - from.left_out >= 10'000; // not to count them for ever
  if (!due || from.bytes >= most_bytes)
    return {};
  const auto piece =
    safe_dump({{"events", events}, {"requests", requests_between(o, from, after.seconds)}});
  auto map =
    map_of(o, "run-" + o.id + "-" + std::to_string(from.parts), "part", {{"piece", piece}});
  map["immutable"] = true;
  after.bytes = from.bytes + piece.size() + 500; // with its metadata
  ++after.parts;
  return part{safe_dump(map), after};
}

json head_of(const outcome& o, const cursor& from, instant now) {
  auto after = from;
  auto events = take_events(o, after);
  const json tail{{"events", events},
                  {"requests", requests_between(o, from, from.seconds + 2 * seconds_a_part)}};
  auto summary = with_short_texts(summary_json(o), longest_sentence);
  summary["seed"] = std::to_string(o.seed); // a browser's numbers have 53 bits
  if (!o.ended) // readers stop at a verdict, which comes before the cleaning up
    summary["verdict"] = "running";
  summary["beat"] = now.time_since_epoch() / 1ms;
  summary["parts"] = from.parts;
  summary["leftOut"] = after.left_out;
  return map_of(o, "run-" + o.id, "run",
                {{"summary", safe_dump(summary)}, {"tail", safe_dump(tail)}});
}

std::string text_at(const json& tree, const char* pointer) {
  const json::json_pointer at{pointer};
  return tree.contains(at) && tree[at].is_string() ? tree[at].get<std::string>() : std::string{};
}

head_facts read_head(const json& object) {
  const auto summary = json::parse(text_at(object, "/data/summary"), nullptr, false);
  head_facts out{.id = text_at(object, "/metadata/labels/troupe.io~1run"),
                 .version = text_at(object, "/metadata/resourceVersion"),
                 .began = text_at(summary, "/began"),
                 .running = text_at(summary, "/verdict") == "running",
                 .stop = !text_at(object, "/metadata/annotations/troupe.io~1stop").empty()};
  if (summary.contains("beat") && summary["beat"].is_number_unsigned()
      && summary["beat"] < duration::max() / 1ms)
    out.beat = instant{1ms * summary["beat"].get<std::int64_t>()};
  return out;
}

std::vector<std::string> outdated(const json& list, instant now) {
  std::vector<head_facts> heads;
  if (list.contains("items"))
    for (const auto& item : list["items"])
      heads.push_back(read_head(item));
  std::ranges::stable_sort(heads, std::ranges::greater{}, &head_facts::began);
  std::vector<std::string> out;
  for (auto i = runs_kept; i < heads.size(); ++i)
    if (!heads[i].id.empty() && !heads[i].is_alive(now))
      out.push_back(heads[i].id);
  return out;
}

} // namespace troupe::chaos::record
