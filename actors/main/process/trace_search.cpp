#include "actors/main/process/trace_search.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <unordered_set>

namespace troupe::program {
namespace {

using nlohmann::json;

constexpr std::size_t ids_at_once = 300; // as many as a request's line holds
constexpr std::size_t most_messages = 20'000; // from then on no causes are looked for
constexpr std::size_t most_in_answer = 60'000;
constexpr int most_hops = 64; // of a chain between processes

std::uint64_t id_in(const json& e) { return e.value("id", std::uint64_t{0}); }

std::uint64_t tag_of(std::uint64_t id) { return id >> 40; } // says in which process it was handled

/// Whom a token names is remarked by the worker that the arrival called: the arrival gets that name.
void name_bearers(trace_events& events) {
  std::map<std::uint64_t, json*> by_id;
  for (auto& e : events)
    by_id[id_in(e)] = &e;
  auto last_cause = [&](json* of) {
    return of && !(*of)["causes"].empty() ? by_id[(*of)["causes"].back().get<std::uint64_t>()]
                                          : nullptr;
  };
  for (auto& e : events)
    if (e.value("type", "") == "api_server.identified")
      if (auto* arrival = last_cause(last_cause(&e)); arrival && arrival->contains("asked_by"))
        (*arrival)["asked_by"]["user"] = e.value(json::json_pointer("/asked_by/user"), "");
}

class searching {
public:
  searching(const std::vector<std::string>& processes, const ask_process& ask)
      : processes_(processes), ask_(ask) {}

  /// The messages that match in one process.
  void ask_for_matches(const std::string& process, const std::string& query,
                       const trace_filter* only) {
    auto page = ask(process, query);
    if (!page.is_object())
      return;
    auto more = page.value("more", false);
    if (only != nullptr) {
      auto& events = page.at("events").get_ref<json::array_t&>();
      std::erase_if(events, [&](const json& e) { return !only->shows(e); });
      more = (more && only->tells_more) || events.size() > only->limit
             || events.size() >= most_events_of_process;
      if (events.size() > only->limit)
        events.erase(events.begin(), events.end() - static_cast<std::ptrdiff_t>(only->limit));
    }
    out_.more = out_.more || more;
    take_in(process, page);
  }

  /// Goes back from process to process until nobody knows more. False: there would be more.
  bool ask_for_causes(const std::string& chain) {
    bool whole = true;
    for (int hop = 0; hop < most_hops && out_.events.size() < most_messages; ++hop) {
      std::map<std::string, std::vector<std::uint64_t>> at;
      for (auto id : wanted_)
        if (!seen_.contains(id) && asked_.insert(id).second) {
          if (auto home = home_.find(tag_of(id)); home != home_.end())
            at[home->second].push_back(id);
          else
            for (const auto& p : processes_)
              at[p].push_back(id);
        }
      wanted_.clear();
      if (at.empty())
        return whole;
      for (const auto& [process, ids] : at)
        for (std::size_t from = 0; from < ids.size(); from += ids_at_once)
          if (auto page = ask(process, chain + "&ids=" + text_of(ids, from)); page.is_object()) {
            whole = whole && !page.value("more", false);
            take_in(process, page);
          }
    }
    return false;
  }

  bool has_more() const { return out_.more; }

  trace_answer take() {
    put_in_order(out_.events);
    name_bearers(out_.events);
    return std::move(out_);
  }

private:
  /// Null: the process does not answer.
  json ask(const std::string& process, const std::string& query) {
    if (silent_.contains(process))
      return {};
    auto page = ask_(process, "/troupe/trace?" + query);
    if (!page) {
      silent_.insert(process);
      out_.missing.push_back(
        {.reason = page.error().reason, .message = process + ": " + page.error().message});
      return {};
    }
    if (!heard_.contains(process)) {
      heard_.insert(process);
      out_.lost += page->value("lost", std::uint64_t{0});
      if (auto since = page->value("since", std::int64_t{0});
          since != 0 && (out_.since == 0 || since < out_.since))
        out_.since = since;
    }
    return std::move(*page);
  }

  /// Causes that are not there yet are remembered.
  void take_in(const std::string& process, json& page) {
    for (auto& e : page.at("events")) {
      home_[tag_of(id_in(e))] = process;
      if (!seen_.insert(id_in(e)).second)
        continue;
      for (const auto& c : e.value("causes", json::array()))
        wanted_.insert(c.get<std::uint64_t>());
      out_.events.push_back(std::move(e));
    }
    if (out_.events.size() > most_in_answer)
      keep_newest();
  }

  void keep_newest() {
    put_in_order(out_.events);
    auto first = out_.events.end() - static_cast<std::ptrdiff_t>(most_in_answer);
    for (auto e = out_.events.begin(); e != first; ++e)
      seen_.erase(id_in(*e));
    out_.events.erase(out_.events.begin(), first);
    out_.more = true;
    wanted_.clear(); // there is no room for causes
  }

  static std::string text_of(const std::vector<std::uint64_t>& ids, std::size_t from) {
    std::string out;
    for (auto i = from; i < std::min(ids.size(), from + ids_at_once); ++i)
      out += (i == from ? "" : ",") + std::to_string(ids[i]);
    return out;
  }

  const std::vector<std::string>& processes_;
  const ask_process& ask_;
  trace_answer out_;
  std::set<std::string> silent_;
  std::set<std::string> heard_;
  std::map<std::uint64_t, std::string> home_; // by tag
  std::unordered_set<std::uint64_t> seen_;
  std::unordered_set<std::uint64_t> asked_;
  std::set<std::uint64_t> wanted_;
};

} // namespace

trace_answer search_trace(const std::vector<std::string>& processes, const trace_question& what,
                          const ask_process& ask) {
  searching s{processes, ask};
  auto chain = "chain=causes" + (what.back_to.empty() ? "" : "&back-to=" + what.back_to);
  auto at_once = what.causes && what.only == nullptr; // each process follows its own part
  for (const auto& p : processes)
    s.ask_for_matches(p, what.query + (at_once ? "&" + chain : ""), what.only);
  auto more_matches = s.has_more();
  auto whole = !what.causes || s.ask_for_causes(chain);
  auto out = s.take();
  out.more = what.only == nullptr ? out.more || !whole : more_matches;
  if (what.only != nullptr) // a chain leads through hidden messages
    std::erase_if(out.events, [&](const json& e) { return !what.only->shows(e); });
  return out;
}

trace_events led_to_by(const trace_events& events, std::uint64_t first) {
  std::map<std::uint64_t, std::vector<std::uint64_t>> effects;
  for (const auto& e : events)
    for (const auto& c : e.value("causes", json::array()))
      effects[c.get<std::uint64_t>()].push_back(id_in(e));
  std::unordered_set<std::uint64_t> reached;
  for (std::vector open{first}; !open.empty();) {
    auto id = open.back();
    open.pop_back();
    if (reached.insert(id).second)
      open.insert(open.end(), effects[id].begin(), effects[id].end());
  }
  trace_events out;
  std::ranges::copy_if(events, std::back_inserter(out),
                       [&](const json& e) { return reached.contains(id_in(e)); });
  return out;
}

void put_in_order(trace_events& events) {
  auto time_of = [](const json& e) {
    return std::pair{e.value("enqueued", std::int64_t{0}), id_in(e)};
  };
  std::sort(events.begin(), events.end(),
            [&](const json& a, const json& b) { return time_of(a) < time_of(b); });
  events.erase(std::unique(events.begin(), events.end(),
                           [](const json& a, const json& b) { return id_in(a) == id_in(b); }),
               events.end());
}

} // namespace troupe::program
