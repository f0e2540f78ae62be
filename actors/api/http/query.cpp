#include "actors/api/http/query.hpp"

#include "config/api/field_manager.hpp"
#include "config/api/list_options.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace troupe::http {
namespace {

/// The kind of a verb's options, as their failures name it.
std::string_view options_of(api::verb v) {
  switch (v) {
  case api::verb::create: return "CreateOptions";
  case api::verb::update: return "UpdateOptions";
  case api::verb::patch: return "PatchOptions";
  case api::verb::remove:
  case api::verb::remove_collection: return "DeleteOptions";
  default: return "ListOptions";
  }
}

failure unsupported(std::string_view kind, std::string_view field, std::string_view value,
                    std::string_view known) {
  std::string text =
    "Unsupported value: \"" + std::string{value} + "\": supported values: " + std::string{known};
  return api::invalid_options(kind, {{std::string{field}, "FieldValueNotSupported", text}});
}

template <class Number>
result<std::optional<Number>> number(const target& from, std::string_view name) {
  auto text = from.option(name);
  if (text.empty())
    return std::optional<Number>{};
  Number out{};
  auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
  if (error != std::errc{} || end != text.data() + text.size())
    return failure{.reason = reason::bad_request,
                   .message = std::string{name} + ": Invalid value: \"" + std::string{text}
                              + "\": strconv.ParseInt: parsing \"" + std::string{text}
                              + "\": invalid syntax"};
  return std::optional<Number>{out};
}

failure bad_timeout(std::string_view text) {
  return {.reason = reason::bad_request,
          .message = "invalid timeout specified in the request URL - time: invalid duration \""
                     + std::string{text} + "\""};
}

/// As Go writes durations: "30s", "1m30s", "1.5s"; 0: none is given.
result<duration> read_timeout(const target& from) {
  constexpr std::array<std::pair<std::string_view, double>, 6> units{
    {{"ns", 1}, {"us", 1e3}, {"ms", 1e6}, {"s", 1e9}, {"m", 60e9}, {"h", 3600e9}}};
  auto text = from.option("timeout");
  double sum = 0;
  for (auto rest = text; !rest.empty() && text != "0";) {
    double number = 0;
    auto [end, error] =
      std::from_chars(rest.data(), rest.data() + rest.size(), number, std::chars_format::fixed);
    if (error != std::errc{} || rest.front() == '-')
      return bad_timeout(text);
    rest.remove_prefix(static_cast<std::size_t>(end - rest.data()));
    auto name = rest.substr(0, rest.find_first_of("0123456789."));
    auto unit =
      std::find_if(units.begin(), units.end(), [&](const auto& u) { return u.first == name; });
    if (unit == units.end())
      return bad_timeout(text);
    rest.remove_prefix(name.size());
    sum += number * unit->second;
  }
  constexpr double most = 24 * 3600e9; // the server's own bound is far below
  return duration{static_cast<duration::rep>(std::clamp(sum, 0.0, most))};
}

/// How long the answer may take: `timeout`, of all but watches. (A watch has timeoutSeconds.)
result<void> read_patience(const target& from, api::verb verb, api::options& into) {
  if (verb == api::verb::watch)
    return {};
  OR_RETURN(auto asked, read_timeout(from));
  if (asked > 0s && (into.timeout == 0s || asked < into.timeout))
    into.timeout = asked;
  return {};
}

result<void> read_match(const target& from, api::verb verb, api::options& into) {
  auto match = from.option("resourceVersionMatch");
  auto known = verb == api::verb::watch ? "\"NotOlderThan\"" : R"("Exact", "NotOlderThan", "")";
  if (match == "Exact")
    into.match = api::version_match::exact;
  else if (match == "NotOlderThan")
    into.match = api::version_match::not_older_than;
  else if (!match.empty())
    return unsupported("ListOptions", "resourceVersionMatch", match, known);
  return {};
}

result<void> read_version(const target& from, api::options& into) {
  auto version = number<std::uint64_t>(from, "resourceVersion");
  if (!version) {
    into.version = revision{1}; // given, for what it may not stand beside
    return std::move(version).error();
  }
  if (*version)
    into.version = static_cast<revision>(**version);
  return {};
}

result<void> read_reading(const target& from, api::verb verb, api::options& into) {
  into.label_selector = from.option("labelSelector");
  into.field_selector = from.option("fieldSelector");
  into.next = from.option("continue");
  OR_RETURN(auto limit, number<std::int64_t>(from, "limit"));
  into.limit = static_cast<std::uint64_t>(std::max<std::int64_t>(limit.value_or(0), 0));
  OR_RETURN(auto seconds, number<std::uint32_t>(from, "timeoutSeconds"));
  into.timeout = std::chrono::seconds{seconds.value_or(0)};
  into.bookmarks = from.is_on("allowWatchBookmarks");
  if (from.has("sendInitialEvents"))
    into.initial_events = from.is_on("sendInitialEvents");
  if (verb == api::verb::get) // it knows no match
    return read_version(from, into);
  CHECK_RETURN(read_match(from, verb, into));
  auto version = read_version(from, into);
  CHECK_RETURN(api::check_list_options(into, verb));
  return version;
}

result<void> read_writing(const target& from, api::verb verb, api::options& into) {
  auto kind = options_of(verb);
  for (const auto& [key, value] : from.query) {
    if (key != "dryRun")
      continue;
    if (value != "All")
      return unsupported(kind, "dryRun", value, "\"All\"");
    into.dry_run = true;
  }
  auto fields = from.option("fieldValidation");
  if (fields == "Ignore")
    into.fields = api::validation::ignore;
  else if (fields == "Strict")
    into.fields = api::validation::strict;
  else if (!fields.empty() && fields != "Warn")
    return unsupported(kind, "fieldValidation", fields, R"("Ignore", "Strict", "Warn", "")");
  into.field_manager = from.option("fieldManager");
  if (auto wrong = api::check_field_manager(into.field_manager))
    return api::invalid_options(kind, {*wrong});
  into.force = from.is_on("force");
  return {};
}

result<void> read_removal(const target& from, api::options& into) {
  OR_RETURN(into.grace, number<std::int64_t>(from, "gracePeriodSeconds"));
  auto how = from.option("propagationPolicy");
  if (!how.empty() && from.has("orphanDependents"))
    return api::contradicting_policies(how);
  if (how == "Background")
    into.propagate = api::propagation::background;
  else if (how == "Foreground")
    into.propagate = api::propagation::foreground;
  else if (how == "Orphan")
    into.propagate = api::propagation::orphan;
  else if (!how.empty())
    return unsupported("DeleteOptions", "propagationPolicy", how,
                       R"("Background", "Foreground", "Orphan")");
  else if (from.has("orphanDependents"))
    into.propagate =
      from.is_on("orphanDependents") ? api::propagation::orphan : api::propagation::background;
  return {};
}

/// Of one object's deletion; a collection's resourceVersion is that of its list.
result<void> read_preconditions(const target& from, api::options& into) {
  into.precondition_uid = from.option("uid");
  OR_RETURN(auto version, number<std::uint64_t>(from, "resourceVersion"));
  if (version)
    into.precondition_version = static_cast<revision>(*version);
  return {};
}

} // namespace

result<api::options> parse_options(const target& from, api::verb verb) {
  api::options out;
  switch (verb) {
  case api::verb::get:
  case api::verb::list:
  case api::verb::watch: CHECK_RETURN(read_reading(from, verb, out)); break;
  case api::verb::create:
  case api::verb::update:
  case api::verb::patch: CHECK_RETURN(read_writing(from, verb, out)); break;
  case api::verb::remove_collection: CHECK_RETURN(read_reading(from, verb, out)); [[fallthrough]];
  case api::verb::remove:
    CHECK_RETURN(read_writing(from, verb, out));
    CHECK_RETURN(read_removal(from, out));
    if (verb == api::verb::remove)
      CHECK_RETURN(read_preconditions(from, out));
    break;
  case api::verb::document: break;
  }
  out.uninitialized = from.is_on("includeUninitialized");
  CHECK_RETURN(read_patience(from, verb, out));
  return out;
}

} // namespace troupe::http
