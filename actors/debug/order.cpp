#include "actors/debug/order.hpp"

#include "actors/api/http/mapping.hpp"
#include "config/settings/values.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace troupe::debug {
namespace {

struct verb_row {
  std::string_view name;
  std::array<std::string_view, 6> takes{}; // options beside `actor`
};
constexpr std::array<verb_row, 11> verbs{{
  {"show"},
  {"pause", {"for"}},
  {"step", {"count", "message"}},
  {"resume"},
  {"drop", {"message", "type", "object", "count", "for"}},
  {"delay", {"message", "type", "object", "count", "for", "by"}},
  {"duplicate", {"message", "type", "object", "count", "for"}},
  {"inject", {"type"}},
  {"kill"},
  {"record", {"for"}},
  {"recording", {"id", "from", "stop"}},
}}; // in the order of `verb`

failure misused(std::string why) {
  return {.reason = reason::bad_request, .message = std::move(why)};
}

result<void> read_number(const std::string& text, std::uint64_t least, std::uint64_t& into) {
  auto [end, wrong] = std::from_chars(text.data(), text.data() + text.size(), into);
  if (wrong != std::errc{} || end != text.data() + text.size() || into < least)
    return misused("give a whole number from " + std::to_string(least) + " on");
  return {};
}

result<void> read_span(const std::string& text, duration most, duration& into) {
  if (!settings::read(&into, {.items = {text}}) || into <= 0s || into > most)
    return misused("give a time such as 500ms or 30s, of at most " + settings::show(most));
  return {};
}

result<void> read_option(const std::string& name, const std::string& text, order& o) {
  if (name == "for")
    return read_span(text, o.what == verb::record ? longest_recording : longest_hold, o.lasts);
  if (name == "by")
    return read_span(text, longest_hold, o.by);
  if (name == "message")
    return read_number(text, 1, o.message.emplace());
  if (name == "count")
    return read_number(text, 1, o.count);
  if (name == "id" || name == "from")
    return read_number(text, 0, name == "id" ? o.recording : o.from);
  return {};
}

} // namespace

std::string_view name_of(verb v) { return verbs.at(static_cast<std::size_t>(v)).name; }

result<order> read_order(std::string_view target) {
  OR_RETURN(auto asked, http::parse_target(target));
  auto said = asked.path.starts_with(debug_prefix) ? asked.path.substr(debug_prefix.size()) : "";
  const auto* row = std::ranges::find(verbs, said, &verb_row::name);
  if (row == verbs.end())
    return failure{.reason = reason::not_found, .message = "the debugger has no verb " + said};
  order out{.what = static_cast<verb>(row - verbs.begin())};
  for (const auto& [name, text] : asked.query) {
    if (name == "actor" || name == "timeout") // kubectl adds that
      continue;
    if (std::ranges::find(row->takes, name) == row->takes.end())
      return misused(said + " takes no option '" + name + "'");
    if (auto read = read_option(name, text, out); !read)
      return misused(said + " with " + name + "=" + text + ": " + read.error().message);
  }
  out.type = asked.option("type");
  out.object = asked.option("object");
  out.stop = asked.is_on("stop");
  std::string actor{asked.option("actor")};
  auto slash = actor.find('/');
  if (slash == std::string::npos || slash == 0)
    return misused(said + " '" + actor
                   + "': name an actor as PROCESS/PATH or leader/NAME; `troupe top` lists them");
  if (actor.starts_with("leader/")) {
    out.path = actor;
  } else {
    out.process = actor.substr(0, slash);
    out.path = actor.substr(slash + 1);
  }
  return out;
}

std::string_view why_kill_only(std::string_view path) {
  auto top = path.substr(0, path.find('/'));
  if (top == "replica" || top == "hub" || top == "raw" || top == "raw-watch")
    return "the store relies on getting each message once and in order";
  if (path.empty() || path == "leader")
    return "it has to end its children in time";
  if (top == "debugger" || top == "debug-gateway" || top == "chaos"
      || top == "chaos-gateway")
    return "it is what ends pauses";
  return {};
}

} // namespace troupe::debug
