#include "actors/why/messages.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>

namespace troupe::why {
namespace {

constexpr duration slow = 1s; // what Kubernetes' own bar for a request is

struct refusal {
  int status;
  std::string_view id;
  std::string_view says;
  std::string_view change;
};

constexpr std::array refusals{
  refusal{400, "request-malformed", "was refused: it could not be read",
          "correct the request: its answer says where"},
  refusal{401, "request-unknown-user", "was refused: nobody knows who asked",
          "send a valid certificate or token; it may have expired"},
  refusal{403, "request-forbidden", "was refused: no role allows it, or admission forbids it",
          "bind a role to the user (`kubectl auth can-i` says what they may), or meet the quota or "
          "policy that the answer names"},
  refusal{404, "request-not-found", "found nothing there", "correct the name or the namespace"},
  refusal{409, "request-conflict",
          "was refused: the object exists, or had changed since it was read",
          "read the object again and decide anew"},
  refusal{410, "request-expired", "asked for a state that is no longer kept",
          "list again, then watch"},
  refusal{413, "request-too-large", "was refused: its body is too large",
          "split the object: one may have 3 MiB"},
  refusal{422, "request-invalid", "was refused: the object breaks a rule of its kind",
          "correct the fields that the answer names"},
  refusal{429, "request-throttled",
          "was refused: its priority level was full, or a budget allowed no eviction",
          "ask again after Retry-After; see the FlowSchema that it belongs to"},
  refusal{503, "request-no-leader",
          "was refused: no master led, or this one was starting or stopping",
          "ask again: nothing was changed"},
  refusal{504, "request-timeout", "took longer than it may: its outcome is unknown",
          "read the object first, then repeat what is missing"},
  refusal{507, "request-store-full", "was refused: the store has no room",
          "delete what is not needed, or give the disk more room (docs/operate.md)"},
};

std::string milliseconds(duration d) {
  return std::to_string(std::chrono::duration_cast<std::chrono::milliseconds>(d).count()) + " ms";
}

/// From the answer back towards the arrival, each time by the cause that came last.
std::vector<const record*> way_of(const facts& f, const record& request) {
  std::map<std::uint64_t, const record*> left;
  for (const auto& r : f.records)
    left[r.id] = &r;
  std::vector<const record*> out;
  for (const auto* here = &request;;) {
    left.erase(here->id);
    const record* last = nullptr;
    for (auto id : here->causes)
      if (auto c = left.find(id); c != left.end() && (!last || c->second->ended > last->ended))
        last = c->second;
    if (last == nullptr)
      return out;
    out.push_back(here = last);
  }
}

/// Whom a token names is in the record of the arrival, its last cause.
std::string user_of(const facts& f, const record& request) {
  auto arrival =
    std::ranges::find(f.records, request.causes.empty() ? 0 : request.causes.back(), &record::id);
  return arrival == f.records.end() || arrival->user.empty() ? request.user : arrival->user;
}

void tell_slowest(const facts& f, const record& request, answer& out) {
  std::map<std::string, duration> spent;
  auto add = [&](const std::string& how, instant from, instant to) {
    spent[how] +=
      std::max(duration{}, std::min(to, request.ended) - std::max(from, request.enqueued));
  };
  auto way = way_of(f, request);
  for (std::size_t i = 0; i < way.size(); ++i) {
    const auto& r = *way[i];
    auto where = r.process + "/" + r.receiver;
    add("waited for " + r.type + " to reach " + where,
        i + 1 < way.size() ? way[i + 1]->ended : request.enqueued, r.enqueued);
    add("waited to be handled by " + where, r.enqueued, r.started);
    add("was handled by " + where + " (" + r.type + ")", r.started, r.ended);
  }
  std::vector<std::pair<duration, std::string>> parts;
  for (const auto& [how, took] : spent)
    if (took >= 1ms)
      parts.emplace_back(took, how);
  std::sort(parts.rbegin(), parts.rend());
  for (std::size_t i = 0; i < parts.size() && i < 4; ++i)
    out.evidence.push_back(milliseconds(parts[i].first) + ": " + parts[i].second);
  if (!parts.empty())
    out.says += "; the longest part: it " + parts.front().second;
}

/// The last messages before the long wait.
void tell_how_far(const facts& f, const record& request, answer& out) {
  std::map<instant, const record*> early;
  for (const auto& r : f.records)
    if (r.ended < request.ended - (request.ended - request.enqueued) / 10)
      early[r.ended] = &r;
  while (early.size() > 5)
    early.erase(early.begin());
  for (const auto& [at, r] : early)
    out.evidence.push_back("after " + milliseconds(at - request.enqueued) + " it had got to "
                           + r->process + "/" + r->receiver + " (" + r->type + ")");
}

} // namespace

const record* newest_request(const facts& f) {
  const record* out = nullptr;
  for (const auto& r : f.records)
    if (r.type.starts_with("requests.") && (out == nullptr || r.ended > out->ended))
      out = &r;
  return out;
}

answer explain_request(const facts& f) {
  const auto* r = newest_request(f);
  if (r == nullptr)
    return {
      .known = false,
      .about = f.about.name.empty() ? "a refused or slow request" : "request " + f.about.name,
      .situation = "request-not-recorded",
      .says = "is not among the records that you may see",
      .change = {"`troupe trace --type requests.refused` and `--type requests.slow` list them"}};
  auto status = std::atoi(r->note.c_str());
  auto took = r->ended - r->enqueued;
  answer out{.about = "request " + r->verb + " " + r->path + " of " + user_of(f, *r)};
  out.evidence.push_back("answered " + std::to_string(status) + " by " + r->process + " after "
                         + milliseconds(took) + ", " + ago(f, r->ended)
                         + (r->note.size() > 4 ? ":" + r->note.substr(3) : ""));
  if (auto known = std::ranges::find(refusals, status, &refusal::status); known != refusals.end()) {
    out.situation = known->id;
    out.says = known->says;
    out.change.emplace_back(known->change);
  } else if (status >= 400) {
    out.situation = status >= 500 ? "request-failed" : "request-refused";
    out.says = status >= 500 ? "failed inside of " + r->process : "was refused";
  } else {
    out.situation = took >= slow ? "request-slow" : "request-served";
    out.says = "took " + milliseconds(took);
  }
  if (status == 504)
    tell_how_far(f, *r, out);
  else if (took >= slow)
    tell_slowest(f, *r, out);
  return out;
}

} // namespace troupe::why
