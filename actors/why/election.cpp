// Why there was an election, from what the replicas remarked (actors/storage/elections.cpp).
#include "actors/why/messages.hpp"

#include <algorithm>
#include <array>

namespace troupe::why {
namespace {

/// How a leader is lost. Texts go on behind the name of the master that led.
struct loss {
  std::string_view type;
  std::string_view id;
  std::string_view says;
  std::string_view change;
};

constexpr std::array losses{
  loss{"election.handed_over", "election-handed-over", " handed the leadership over",
       "nothing, if it was stopped or removed on purpose; else see whether its disk is full or stalls"},
  loss{"election.link_lost", "election-link-lost",
       " could not be reached any more: its process ended, or the connection broke",
       "its log says why it ended; `troupe status` whether it runs again"},
  loss{"election.timed_out", "election-leader-silent", " was silent for the election timeout",
       "see whether its machine stood still, or its network; else allow a longer election timeout"},
  loss{"election.resigned", "election-no-majority", " heard no majority of the masters and gave up",
       "see whether the other masters ran, and the network between them"},
};

/// The last victory before a moment, of one term or (empty) of any.
const record* victory(const facts& f, instant before, const std::string& term) {
  const record* out = nullptr;
  for (const auto& r : f.records)
    if (r.type == "election.won" && r.ended < before && (term.empty() || r.note == term)
        && (out == nullptr || r.ended > out->ended))
      out = &r;
  return out;
}

} // namespace

answer explain_election(const facts& f) {
  const auto* won = victory(f, instant::max(), f.about.name);
  if (won == nullptr)
    return {.known = false,
            .about = f.about.name.empty() ? "an election" : "the election of term " + f.about.name,
            .situation = "election-not-recorded",
            .says = "is not among the records that you may see"};
  answer out{.about = won->process, .situation = "election-at-start"};
  std::string because = "the masters had started, and nobody led";
  const auto* earlier = victory(f, won->ended, "");
  // A master may lose the leader and find it again: what counts is the last loss, the winner's
  // first.
  const record* cause = nullptr;
  auto weight = [&](const record& r) { return std::pair{r.process == won->process, r.ended}; };
  for (const auto& r : f.records) {
    auto how = std::ranges::find(losses, r.type, &loss::type);
    if (how == losses.end() || r.note.empty() || r.ended > won->ended
        || (earlier != nullptr && r.ended < earlier->ended))
      continue;
    out.evidence.push_back(r.process + ", " + ago(f, r.ended) + ": " + r.note
                           + std::string{how->says});
    if (cause != nullptr && weight(r) < weight(*cause))
      continue;
    cause = &r;
    because = r.note + std::string{how->says};
    out.situation = how->id;
    out.change = {std::string{how->change}};
  }
  if (out.evidence.size() > 6)
    out.evidence.erase(out.evidence.begin(), out.evidence.end() - 6);
  if (cause != nullptr)
    out.evidence.push_back("the election took " + std::to_string((won->ended - cause->ended) / 1ms)
                           + " ms");
  out.says =
    "was elected for term " + won->note + ", " + ago(f, won->ended) + ", because " + because;
  return out;
}

} // namespace troupe::why
