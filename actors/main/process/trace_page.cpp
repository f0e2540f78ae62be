#include "actors/main/process/trace_page.hpp"

#include "actors/main/process/trace_search.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>

namespace troupe::program {
namespace {

using nlohmann::json;

constexpr auto most_events = most_events_of_process;

failure not_understood(std::string_view name, std::string_view value, std::string_view instead) {
  return {.reason = reason::bad_request,
          .message = "search the trace with " + std::string{name} + "=" + std::string{value}
                     + ": give " + std::string{instead}};
}

result<std::uint64_t> number(std::string_view name, std::string_view text) {
  std::uint64_t out = 0;
  auto [end, wrong] = std::from_chars(text.data(), text.data() + text.size(), out);
  if (wrong != std::errc{} || end != text.data() + text.size() || out > std::uint64_t{1} << 63)
    return not_understood(name, text, "a whole number");
  return out;
}

/// Absent: `otherwise`.
result<std::uint64_t> number_of(const http::target& asked, std::string_view name,
                                std::uint64_t otherwise) {
  auto text = asked.option(name);
  return text.empty() ? result<std::uint64_t>{otherwise} : number(name, text);
}

result<std::vector<cause_id>> ids_of(const http::target& asked, std::string_view name) {
  std::vector<cause_id> out;
  for (auto rest = asked.option(name); !rest.empty();) {
    auto end = std::min(rest.find(','), rest.size());
    std::uint64_t id = 0;
    auto text = rest.substr(0, end);
    auto [stop, wrong] = std::from_chars(text.data(), text.data() + text.size(), id);
    if (wrong != std::errc{} || stop != text.data() + text.size())
      return not_understood(name, text, "ids of messages, with commas between them");
    out.push_back(cause_id{id});
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  std::sort(out.begin(), out.end());
  return out;
}

result<std::optional<kernel::trace::outcome>> outcome_of(std::string_view text) {
  using kernel::trace::outcome;
  if (text.empty())
    return std::optional<outcome>{};
  for (auto o : {outcome::handled, outcome::error, outcome::skipped, outcome::dropped})
    if (name_of(o) == text)
      return std::optional{o};
  return not_understood("outcome", text, "handled, error, skipped or dropped");
}

instant at(std::uint64_t ns) { return instant{duration{static_cast<std::int64_t>(ns)}}; }

std::int64_t ns(instant t) { return t.time_since_epoch().count(); }

/// Clients send any bytes, and records cut texts anywhere: JSON takes neither.
json as_utf8(const std::string& text) {
  if (std::ranges::all_of(text, [](unsigned char c) { return c < 0x80; }))
    return text;
  return json::parse(json(text).dump(-1, ' ', false, json::error_handler_t::replace));
}

json listed(const std::vector<traces::message>& events) {
  json out = json::array();
  for (const auto& e : events)
    out.push_back(message_json(e));
  return out;
}

json followed(kernel::process& of, std::uint64_t after, std::size_t limit) {
  auto found = of.tracer().follow(after, {}, limit);
  std::vector<traces::message> events;
  for (auto& e : found.events)
    events.push_back({std::move(e), {}});
  for (auto& [id, who] : kernel::trace::askers_between(of.tracer(), after, found.next))
    if (auto e = std::ranges::find(events, id, &traces::message::id); e != events.end())
      e->asked_by = std::move(who);
  return {{"events", listed(events)},
          {"next", found.next},
          {"end", of.tracer().recorded()},
          {"lost", found.lost}};
}

} // namespace

result<traces::query> read_query(const http::target& asked) {
  traces::query q;
  q.object = asked.option("object");
  if (!q.object.empty() && q.object.find('/') == std::string::npos)
    return not_understood("object", q.object, "KIND/NAME or KIND/NAMESPACE/NAME");
  q.actor = asked.option(asked.has("path") ? "path" : "actor");
  q.type = asked.option("type");
  q.user = asked.option("user");
  if (asked.has("since")) {
    OR_RETURN(auto since, number("since", asked.option("since")));
    q.since = at(since);
  }
  if (asked.has("until")) {
    OR_RETURN(auto until, number("until", asked.option("until")));
    q.until = at(until);
  }
  if (asked.has("back-to")) {
    OR_RETURN(auto back_to, number("back-to", asked.option("back-to")));
    q.back_to = at(back_to);
  }
  OR_RETURN(auto longer, number_of(asked, "longer", 0));
  q.longer_than = duration{static_cast<std::int64_t>(longer)};
  OR_RETURN(q.outcome, outcome_of(asked.option("outcome")));
  OR_RETURN(q.ids, ids_of(asked, asked.has("id") ? "id" : "ids"));
  OR_RETURN(q.caused_by, ids_of(asked, "caused-by"));
  OR_RETURN(auto limit, number_of(asked, "limit", most_events));
  q.limit = std::clamp<std::size_t>(limit, 1, most_events);
  return q;
}

result<json> followed_page(kernel::process& of, const http::target& asked) {
  OR_RETURN(auto after, number_of(asked, "after", 0));
  OR_RETURN(auto limit, number_of(asked, "limit", most_events));
  return followed(of, after, std::clamp<std::size_t>(limit, 1, most_events));
}

result<json> trace_page(traces::archive& archive, const http::target& asked) {
  OR_RETURN(auto q, read_query(asked));
  auto chain = asked.option("chain");
  if (!chain.empty() && chain != "causes" && chain != "effects")
    return not_understood("chain", chain, "causes or effects");
  auto found = archive.search(q, chain == "causes"    ? traces::chain::causes
                                 : chain == "effects" ? traces::chain::effects
                                                      : traces::chain::none);
  json out = {{"events", listed(found.events)}, {"more", found.more}, {"lost", found.lost}};
  if (found.since)
    out["since"] = ns(*found.since);
  return out;
}

json message_json(const traces::message& e) {
  json causes = json::array();
  for (auto c : e.causes)
    causes.push_back(raw(c));
  json out = {{"id", raw(e.id)},
              {"causes", causes},
              {"process", e.process},
              {"sender", e.sender},
              {"receiver", e.receiver},
              {"type", e.type},
              {"object", as_utf8(e.object)},
              {"enqueued", ns(e.enqueued)},
              {"started", ns(e.started)},
              {"ended", ns(e.ended)},
              {"outcome", kernel::trace::name_of(e.outcome)}};
  if (const auto& by = e.asked_by; !by.user.empty()) {
    out["asked_by"] = {{"user", as_utf8(by.user)},
                       {"verb", as_utf8(by.verb)},
                       {"path", as_utf8(by.path)},
                       {"agent", as_utf8(by.agent)},
                       {"address", by.address}};
    if (!by.parent.empty())
      out["asked_by"]["traceparent"] = as_utf8(by.parent);
  }
  if (!e.asked_by.note.empty())
    out["note"] = as_utf8(e.asked_by.note);
  return out;
}

} // namespace troupe::program
