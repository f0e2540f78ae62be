#include "actors/main/commands/trace_view.hpp"

#include "actors/trace/query.hpp"
#include "actors/trace/users.hpp"
#include "config/api/object.hpp"
#include "config/base/printable.hpp"
#include "config/settings/values.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <map>
#include <set>

namespace troupe::program {
namespace {

using nlohmann::json;

std::uint64_t id_of(const json& e) { return e.value("id", std::uint64_t{0}); }

std::int64_t time_of(const json& e) { return e.value("enqueued", std::int64_t{0}); }

std::string actor_of(const json& e, const char* which) {
  auto path = e.value(which, "");
  return path.empty() ? "outside" : path;
}

std::string clock_text(std::int64_t ns) {
  auto seconds = static_cast<std::time_t>(ns / 1'000'000'000);
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  char text[32];
  std::snprintf(text, sizeof(text), "%02d:%02d:%02d.%06d", parts.tm_hour, parts.tm_min,
                parts.tm_sec, static_cast<int>(ns % 1'000'000'000 / 1000));
  return text;
}

} // namespace

trace_events causal_chain(const trace_events& all, const std::string& object) {
  std::map<std::uint64_t, const json*> by_id;
  for (const auto& e : all)
    by_id[id_of(e)] = &e;
  std::set<std::uint64_t> wanted;
  std::vector<std::uint64_t> open;
  for (const auto& e : all)
    if (object.empty() || traces::concerns(e.value("object", ""), object))
      open.push_back(id_of(e));
  while (!open.empty()) {
    auto id = open.back();
    open.pop_back();
    auto found = by_id.find(id);
    if (found == by_id.end() || !wanted.insert(id).second)
      continue;
    for (const auto& c : found->second->value("causes", json::array()))
      open.push_back(c.get<std::uint64_t>());
  }
  trace_events out;
  for (auto id : wanted)
    out.push_back(*by_id[id]);
  std::stable_sort(out.begin(), out.end(),
                   [](const json& a, const json& b) { return time_of(a) < time_of(b); });
  return out;
}

void keep(trace_events& of, const message_filter& which) {
  auto below = [&](const std::string& path) {
    return path == which.actor || path.starts_with(which.actor + "/");
  };
  std::erase_if(of, [&](const json& e) {
    auto took = duration{e.value("ended", std::int64_t{0}) - e.value("started", std::int64_t{0})};
    auto user = e.value(json::json_pointer("/asked_by/user"), "");
    return (!which.actor.empty() && !below(e.value("sender", ""))
            && !below(e.value("receiver", "")))
           || (!which.type.empty() && e.value("type", "") != which.type)
           || (!which.user.empty() && !traces::names_user(user, which.user))
           || (!which.outcome.empty() && e.value("outcome", "") != which.outcome)
           || took < which.longer;
  });
}

result<duration> read_span(const std::string& option, const std::string& text) {
  duration out{};
  if (!settings::read(&out, settings::written_text(text)) || out < 0ns)
    return failure{.reason = reason::bad_request,
                   .message = option + " " + text + ": give a span, for example 50ms or 10m"};
  return out;
}

result<instant> read_moment(const std::string& option, const std::string& text, instant now) {
  if (auto exact = api::parse_time(text))
    return *exact;
  int hour = 0;
  int minute = 0;
  int second = 0;
  int read = 0;
  auto size = static_cast<int>(text.size());
  auto is_clock =
    (std::sscanf(text.c_str(), "%2d:%2d%n", &hour, &minute, &read) == 2 && read == size)
    || (std::sscanf(text.c_str(), "%2d:%2d:%2d%n", &hour, &minute, &second, &read) == 3
        && read == size);
  if (is_clock && hour >= 0 && hour < 24 && minute >= 0 && minute < 60 && second >= 0
      && second < 60) {
    auto out = std::chrono::floor<std::chrono::days>(now) + std::chrono::hours{hour}
               + std::chrono::minutes{minute} + std::chrono::seconds{second};
    return instant{out <= now ? out : out - std::chrono::days{1}};
  }
  if (auto ago = read_span(option, text))
    return now - *ago;
  return failure{.reason = reason::bad_request,
                 .message = option + " " + text
                            + ": give a moment: 10m (ago), 18:05 (UTC) or 2026-11-22T16:41:34Z"};
}

std::string time_text(std::int64_t ns) { return api::format_time(instant{duration{ns}}); }

std::string as_text(const trace_events& chain) {
  std::string out;
  for (const auto& e : chain) {
    auto took = (e.value("ended", std::int64_t{0}) - e.value("started", std::int64_t{0})) / 1000;
    auto line = clock_text(time_of(e)) + "  " + e.value("process", "") + "  "
                + actor_of(e, "sender") + " -> " + actor_of(e, "receiver") + "  "
                + e.value("type", "");
    if (auto object = e.value("object", ""); !object.empty())
      line += "  " + object;
    if (auto by = e.find("asked_by"); by != e.end())
      line += "  " + by->value("user", "") + ": " + by->value("verb", "") + " "
              + by->value("path", "") + " (" + by->value("agent", "") + ", "
              + by->value("address", "") + ")";
    if (auto note = e.value("note", ""); !note.empty())
      line += "  " + note;
    line += "  (" + std::to_string(took) + " us";
    if (auto outcome = e.value("outcome", ""); outcome != "handled")
      line += ", " + outcome;
    out += printable_line(line) + ")\n";
  }
  return out;
}

std::string as_mermaid(const trace_events& chain) {
  std::string out = "sequenceDiagram\n";
  for (const auto& e : chain)
    out += printable_line("  " + actor_of(e, "sender") + "->>" + e.value("process", "") + "."
                          + actor_of(e, "receiver") + ": " + e.value("type", "") + " "
                          + e.value("object", ""))
           + "\n";
  return out;
}

} // namespace troupe::program
