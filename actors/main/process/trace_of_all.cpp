#include "actors/main/process/trace_of_all.hpp"

#include "actors/api/http/mapping.hpp"
#include "actors/kernel/outside.hpp"
#include "actors/main/process/trace_page.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <set>

namespace troupe::program {
namespace {

using nlohmann::json;

constexpr duration answer_within = 20s;
constexpr duration search_all_within = 25s;
constexpr std::size_t most_names = 200;   // that are asked for one by one
constexpr std::size_t most_scopes = 5000; // pairs of a kind and a namespace that are asked for

/// Asks the API, as whoever asks for the trace, what they may.
class rights {
public:
  rights(const trace_of_all_dependencies& with, const api::user& who) : with_(with), who_(who) {}

  bool may(const json& attributes) const {
    api::request r;
    r.verb = api::verb::create;
    r.group = "authorization.k8s.io";
    r.version = "v1";
    r.resource = "selfsubjectaccessreviews";
    r.body = json{{"apiVersion", "authorization.k8s.io/v1"},
                  {"kind", "SelfSubjectAccessReview"},
                  {"spec", {{"resourceAttributes", attributes}}}}
               .dump();
    r.from = who_;
    auto told = kernel::ask_and_wait(with_.process, with_.api, client::call{std::move(r)},
                                     client::call_deadline);
    if (!told || !told->answer.body)
      return false;
    auto tree = json::parse(*told->answer.body, nullptr, false);
    return tree.is_object() && tree.value(json::json_pointer("/status/allowed"), false);
  }

  bool may_all() const { return may({{"verb", "*"}, {"group", "*"}, {"resource", "*"}}); }

  /// "pods/default/web-1". Of several groups that know the plural, each must allow it.
  bool may_see(const std::string& object) {
    auto kind = object.substr(0, object.find('/'));
    auto slash = object.rfind('/');
    if (slash == std::string::npos || slash < kind.size())
      return false;
    auto ns = slash == kind.size() ? std::string{}
                                   : object.substr(kind.size() + 1, slash - kind.size() - 1);
    auto name = object.substr(slash + 1);
    return remembered(kind + "/" + ns + "/", kind, {{"verb", "get"}, {"namespace", ns}})
           || (!name.empty() && (known_.contains(object) || names_++ < most_names)
               && remembered(object, kind, {{"verb", "get"}, {"namespace", ns}, {"name", name}}));
  }

private:
  bool remembered(const std::string& as, const std::string& kind, json attributes) {
    if (known_.size() >= most_scopes + most_names && !known_.contains(as))
      return false;
    auto [known, fresh] = known_.try_emplace(as, false);
    if (!fresh)
      return known->second;
    std::set<std::string_view> groups;
    auto kinds = with_.kinds();
    for (const auto* r : kinds->resources())
      if (r->plural == kind)
        groups.insert(r->group);
    attributes["resource"] = kind;
    known->second = !groups.empty() && std::ranges::all_of(groups, [&](std::string_view group) {
      attributes["group"] = group;
      return may(attributes);
    });
    return known->second;
  }

  const trace_of_all_dependencies& with_;
  const api::user& who_;
  std::map<std::string, bool> known_;
  std::size_t names_ = 0;
};

/// The question without what is for this master alone.
std::string query_of(const http::target& asked, bool with_limit) {
  std::string out;
  for (const auto& [name, value] : asked.query)
    if (name != "everywhere" && name != "chain" && name != "after"
        && (with_limit || name != "limit"))
      out += (out.empty() ? "" : "&") + http::percent_encoded(name) + "="
             + http::percent_encoded(value);
  return out;
}

/// What concerns objects that the caller may get, and nothing that hangs on others: no count, no
/// user of a request, no name of a node.
trace_answer search_as(const trace_of_all_dependencies& with, trace_question what,
                       const traces::query& q, rights& of) {
  auto shows = [&](const json& e) { // what names no object tells of others by its paths
    auto object = e.value("object", "");
    return q.user.empty() && !object.empty() && !e.contains("note") && of.may_see(object);
  };
  auto singles_out = !q.object.empty() || !q.actor.empty() || !q.user.empty() || !q.ids.empty()
                     || !q.caused_by.empty();
  trace_filter only{.shows = shows, .limit = q.limit, .tells_more = !singles_out};
  what.only = &only;
  auto out = search_linked(with, what);
  for (auto& e : out.events)
    e.erase("asked_by");
  if (!out.missing.empty())
    out.missing = {{.reason = reason::unavailable, .message = "a master or node: no answer"}};
  return out;
}

} // namespace

trace_answer search_linked(const trace_of_all_dependencies& with, const trace_question& what) {
  auto until = with.process->now() + search_all_within;
  auto ask = [&](const std::string& process, const std::string& target) -> result<json> {
    auto left = std::min<duration>(until - with.process->now(), answer_within);
    if (left <= 0s)
      return failure{.reason = reason::timeout, .message = "the time for one search was over"};
    search_messages question{target.substr(target.find('?') + 1)};
    OR_RETURN(auto found, kernel::ask_and_wait(with.process, with.reader(process),
                                               std::move(question), left));
    auto tree = json::parse(found.answer, nullptr, false);
    if (!tree.is_object())
      return failure{.reason = reason::internal, .message = "its answer is no JSON"};
    return tree;
  };
  return search_trace(with.linked(), what, ask);
}

result<json> trace_of_all(const trace_of_all_dependencies& with, const http::request& what,
                          const api::user& who) {
  OR_RETURN(auto asked, http::parse_target(what.target));
  OR_RETURN(auto q, read_query(asked)); // or each process would be called missing for refusing it
  rights r{with, who};
  auto all = r.may_all();
  trace_question question{.query = query_of(asked, all),
                          .causes = asked.option("chain") == "causes",
                          .back_to = std::string{asked.option("back-to")}};
  auto found = all ? search_linked(with, question) : search_as(with, question, q, r);
  json missing = json::array();
  for (const auto& why : found.missing)
    missing.push_back(why.message);
  json out{
    {"more", found.more}, {"since", found.since}, {"lost", found.lost}, {"missing", missing}};
  out["events"] = std::move(found.events);
  return out;
}

} // namespace troupe::program
