#include "actors/why/inquire.hpp"

#include "actors/why/ask.hpp"
#include "actors/why/explain.hpp"
#include "actors/why/messages.hpp"

#include <utility>

namespace troupe::why {
namespace {

constexpr int most_steps = 10; // of a request that timed out: to the disk and the other masters
constexpr std::string_view plain_json = "application/json";
constexpr std::string_view all_groups =
  "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";

/// Kinds that are not built in are those that the API has beside them.
result<question> question_of(const inquiry& asked, reader& api) {
  auto slash = asked.object.find('/');
  if (auto word = asked.object.substr(0, slash); word == "request" || word == "election")
    return question{.what = word == "request" ? matter::request : matter::election,
                    .name = slash == std::string::npos ? "" : asked.object.substr(slash + 1)};
  auto among = [&](const std::vector<named_kind>& kinds) {
    return read_question(kinds, asked.object, asked.ns, asked.usual_ns, asked.field);
  };
  auto q = among(kinds_of(*schema::built_in()));
  if (q || q.error().reason != reason::not_found)
    return q;
  OR_RETURN(auto more, api.document("/apis", all_groups));
  return more.refused ? q : among(kinds_of(more.tree));
}

record record_of(const json& e) {
  auto moment = [&](std::string_view name) { return instant{duration{number(e, {name})}}; };
  return {.id = e.value("id", std::uint64_t{0}),
          .causes = e.value("causes", std::vector<std::uint64_t>{}),
          .process = text(e, {"process"}),
          .receiver = text(e, {"receiver"}),
          .type = text(e, {"type"}),
          .object = text(e, {"object"}),
          .enqueued = moment("enqueued"),
          .started = moment("started"),
          .ended = moment("ended"),
          .note = text(e, {"note"}),
          .user = text(e, {"asked_by", "user"}),
          .verb = text(e, {"asked_by", "verb"}),
          .path = text(e, {"asked_by", "path"})};
}

result<void> add_records(facts& f, reader& api, const std::string& query) {
  OR_RETURN(auto found, api.document("/troupe/trace?everywhere=true&" + query, plain_json));
  if (found.refused)
    return *found.refused;
  for (const auto& e : list(found.tree, {"events"}))
    f.records.push_back(record_of(e));
  return {};
}

result<void> gather_request(facts& f, reader& api) {
  if (f.about.name.empty()) {
    CHECK_RETURN(add_records(f, api, "limit=1&type=requests.refused"));
    CHECK_RETURN(add_records(f, api, "limit=1&type=requests.slow"));
  } else {
    CHECK_RETURN(add_records(f, api, "object=requests/" + escaped(f.about.name)));
  }
  const auto* r = newest_request(f);
  if (r == nullptr)
    return {};
  const auto request = *r;
  CHECK_RETURN(add_records(f, api,
                           "chain=causes&ids=" + std::to_string(request.id) + "&back-to="
                             + std::to_string(request.enqueued.time_since_epoch().count())));
  if (!request.note.starts_with("504") || request.causes.empty())
    return {};
  // Its answer came of a timer: how far it got is seen from the arrival on.
  auto ids = std::to_string(request.causes.back());
  for (int step = 0; step < most_steps && !ids.empty(); ++step) {
    auto known = f.records.size();
    CHECK_RETURN(add_records(f, api, "limit=10&caused-by=" + std::exchange(ids, {})));
    for (; known < f.records.size(); ++known)
      ids += (ids.empty() ? "" : ",") + std::to_string(f.records[known].id);
  }
  return {};
}

result<void> gather(facts& f, reader& api) {
  if (f.about.what == matter::request)
    CHECK_RETURN(gather_request(f, api));
  if (f.about.what == matter::election)
    CHECK_RETURN(add_records(f, api, "limit=1000&object=elections/store"));
  for (auto next = wanted(f); !next.empty(); next = wanted(f))
    for (const auto& r : next) {
      OR_RETURN(auto answered, api.objects(r));
      f.replies.emplace(r, std::move(answered));
    }
  return {};
}

result<answer> answer_in_time(const inquiry& asked, facts& f, reader& api) try {
  OR_RETURN(f.about, question_of(asked, api));
  CHECK_RETURN(gather(f, api));
  return explain(f);
} catch (const out_of_time&) {
  return answer{.known = false,
                .about = asked.object,
                .says = "could not be explained in the time that one question may take",
                .cut_short = true};
} catch (const std::exception& e) { // custom objects have any shape
  return failure{.reason = reason::internal,
                 .message = "explain " + asked.object + ": " + e.what()};
}

} // namespace

result<answer> inquire(const inquiry& asked, const source& from, const limits& within) {
  reader api{from, within};
  facts f{.now = from.now(), .limit = time_limit{[&api] { return api.is_late(); }}};
  OR_RETURN(auto out, answer_in_time(asked, f, api));
  out.cut_short = out.cut_short || api.met_limit();
  return shortened(std::move(out));
}

} // namespace troupe::why
