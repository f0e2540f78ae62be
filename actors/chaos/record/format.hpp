// A run's record as values. console/src/core/chaos.ts reads it.
//
// The head, the ConfigMap run-ID, is rewritten every second. It has the `summary` of the JSON
// report with `beat`, `parts` and `leftOut`, and in `tail` what is in no part yet. The parts,
// run-ID-0 and on, never change. A tail and a part's `piece` are {events, requests}.
#pragma once

#include "actors/chaos/model/outcome.hpp"

#include <nlohmann/json.hpp>

namespace troupe::chaos::record {

inline constexpr auto ns = "troupe-chaos";
inline constexpr auto namespace_body = R"({"metadata":{"name":"troupe-chaos"}})";
inline constexpr auto maps = "/api/v1/namespaces/troupe-chaos/configmaps";
inline constexpr auto stop_mark = "troupe.io/stop"; // an annotation of the head
inline constexpr std::size_t runs_kept = 10;
inline constexpr duration abandoned_after = 30s; // without a beat

/// Bytes. With half of them in parts only faults, phases, invariants and requests are added; with
/// three quarters only phases and invariants.
inline constexpr std::size_t most_bytes = 4U << 20;

std::string head_path(const std::string& id);
/// With their selectors.
std::string heads_path();
std::string parts_path(const std::string& id);

/// How much of an outcome is in parts.
struct cursor {
  std::size_t parts = 0;
  std::size_t bytes = 0;
  std::size_t events = 0;
  std::size_t left_out = 0; // of those events
  std::size_t seconds = 0;  // of requests
};

struct part {
  std::string object; // the ConfigMap, as JSON
  cursor after;
};
/// None: too little is new. Costs what comes after `from`, up to a part's size.
std::optional<part> next_part(const outcome& o, const cursor& from, instant now);
/// The ConfigMap. Whole only when there is no next part.
nlohmann::json head_of(const outcome& o, const cursor& from, instant now);

/// What a head says of itself; whatever is missing or malformed stays empty.
struct head_facts {
  std::string id;
  std::string version; // resourceVersion
  std::string began;   // as utc_text writes it, so that it sorts
  bool running = false;
  instant beat{};
  bool stop = false;

  bool is_alive(instant now) const { return running && now - beat < abandoned_after; }
};
head_facts read_head(const nlohmann::json& object);
/// Of a list of heads, the ids of those that are neither among the newest nor alive.
std::vector<std::string> outdated(const nlohmann::json& list, instant now);

/// The text at a JSON pointer; empty: there is none.
std::string text_at(const nlohmann::json& tree, const char* pointer);

} // namespace troupe::chaos::record
