#include "actors/main/process/trace_of_all.hpp"

#include "actors/api/http/credentials.hpp"
#include "actors/api/http/mapping.hpp"
#include "actors/kernel/outside.hpp"
#include "actors/main/process/trace_page.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace troupe::program {
namespace {

using nlohmann::json;

constexpr duration answer_within = 20s;
constexpr std::size_t most_names = 200; // that are asked for one by one

/// Asks the API, as whoever asks for the trace, what they may.
class rights {
public:
  rights(const trace_of_all_dependencies& with, const api::user& who, api::credentials shown)
      : with_(with), who_(who), shown_(std::move(shown)) {}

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
    r.shown = shown_;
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
           || (!name.empty() && names_++ < most_names
               && remembered(object, kind, {{"verb", "get"}, {"namespace", ns}, {"name", name}}));
  }

private:
  bool remembered(const std::string& as, const std::string& kind, json attributes) {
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
  api::credentials shown_;
  std::map<std::string, bool> known_;
  std::size_t names_ = 0;
};

/// The question without what is for this master alone.
std::string query_of(const http::target& asked) {
  std::string out;
  for (const auto& [name, value] : asked.query)
    if (name != "everywhere" && name != "chain" && name != "after")
      out += (out.empty() ? "" : "&") + name + "=" + http::percent_encoded(value);
  return out;
}

} // namespace

void hide_others(trace_events& events, const may_get& may) {
  std::erase_if(events, [&](const json& e) {
    auto object = e.value("object", "");
    return object.empty() || e.contains("note") || !may(object);
  });
  for (auto& e : events)
    e.erase("asked_by"); // somebody else's request
}

trace_answer search_linked(const trace_of_all_dependencies& with, const trace_question& what) {
  auto ask = [&](const std::string& process, const std::string& target) -> result<json> {
    search_messages question{target.substr(target.find('?') + 1)};
    OR_RETURN(auto found, kernel::ask_and_wait(with.process, with.reader(process),
                                               std::move(question), answer_within));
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
  OR_RETURN(auto shown, http::credentials_of(what));
  CHECK_RETURN(read_query(asked)); // or each process would be called missing for refusing it
  auto found = search_linked(with, {.query = query_of(asked),
                                    .causes = asked.option("chain") == "causes",
                                    .back_to = std::string{asked.option("back-to")}});
  rights r{with, who, std::move(shown)};
  if (!r.may_all())
    hide_others(found.events, [&](const std::string& object) { return r.may_see(object); });
  json missing = json::array();
  for (const auto& why : found.missing)
    missing.push_back(why.message);
  return json{{"events", found.events},
              {"more", found.more},
              {"since", found.since},
              {"lost", found.lost},
              {"missing", missing}};
}

} // namespace troupe::program
