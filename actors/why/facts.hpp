// What an explanation rests on: the question, the time, what the API answered, messages.
//
// Whoever gathers (the command line, a console) asks the API for `wanted(facts)`, files each answer
// in `replies`, and does so again until nothing is wanted any more. Then `explain(facts)` answers.
#pragma once

#include "actors/why/limits.hpp"
#include "actors/why/look.hpp"
#include "config/base/ids.hpp"
#include "config/base/result.hpp"

#include <map>

namespace troupe::why {

/// A kind as the API serves it.
struct kind {
  std::string group;
  std::string version;
  std::string plural;
  std::string name; // "Pod"
  bool namespaced = true;
  std::string idle; // why objects of this kind do nothing here; empty: they have an effect
  bool operator==(const kind&) const = default;
};

/// What is asked about. Requests and elections are explained from records.
enum class matter : std::uint8_t { object, request, election };

struct question {
  matter what = matter::object;
  why::kind kind;
  std::string ns;    // empty: cluster-scoped
  std::string name;  // of a request: its Audit-Id; of an election: its term; empty: the last
  std::string field; // "spec.replicas": why it has its value; empty: why the object is as it is
};

/// One GET. Of Secrets only the metadata is asked for.
struct read {
  std::string group;
  std::string version = "v1";
  std::string plural;
  std::string ns;     // empty: cluster-scoped, or all namespaces
  std::string name;   // empty: a list
  std::string fields; // field selector of a list
  bool names_only = false; // of a list: the metadata will do
  auto operator<=>(const read&) const = default;

  bool of_secrets() const { return group.empty() && plural == "secrets"; }
  bool only_metadata() const { return names_only || of_secrets(); }
};
/// As a part of a URL.
std::string escaped(std::string_view text);
/// "/api/v1/namespaces/default/pods?limit=1000"; `next`: the `continue` of the page before.
std::string target_of(const read& r, std::string_view next = {});

/// What the API said: an object, or the items of a list as an array; or why not.
struct reply {
  json tree;
  std::optional<failure> refused;
};

/// What a GET answered with 200. Items of a list get the kind that the list's own names. Of a
/// Secret no data is kept, and no value of an annotation: tools copy the whole object into those.
reply reply_of(const read& r, json body);

/// One recorded message between actors, or an event in their stream (a timer, an election).
struct record {
  std::uint64_t id = 0;
  std::vector<std::uint64_t> causes;
  std::string process;
  std::string receiver;
  std::string type;
  std::string object;
  instant enqueued{};
  instant started{};
  instant ended{};
  std::string note; // of a request's end: "CODE REASON"; of an election: the leader, or the term
  // Of a request from outside.
  std::string user;
  std::string verb;
  std::string path;
};

struct facts {
  instant now{};
  question about;
  std::map<read, reply> replies;
  std::vector<record> records;
  time_limit limit{};
};

/// What stands in for a value of a Secret.
inline constexpr auto hidden_value = "(hidden)";

/// The object that the question is about; null: it is not there, or could not be read.
const json* subject_of(const facts& f);
read read_of(const question& q);

/// Looked up in all that was read; null: not there, or nobody asked.
const json* find(const facts& f, std::string_view plural, std::string_view ns,
                 std::string_view name);
/// It was asked for, and there is none.
bool is_missing(const facts& f, std::string_view plural, std::string_view ns,
                std::string_view name);
/// The items of the lists that were read whole; `ns` empty: of all namespaces.
std::vector<const json*> all(const facts& f, std::string_view plural, std::string_view ns);
/// Whether the list of all in the namespace was read.
bool knows_all(const facts& f, std::string_view plural, std::string_view ns);

/// The controllers above an object, nearest first. It ends at a kind that is not built in, behind
/// the first that was not read, before one that it has already, and after `most_owners`.
struct owner_link {
  read from;
  const json* object = nullptr; // null: not read, or not there
};
std::vector<owner_link> owners_of(const facts& f, const json& object);

/// The events about an object, newest first.
std::vector<const json*> events_of(const facts& f, const json& object);
/// When it happened last.
std::optional<instant> time_of_event(const json& event);
/// The newest with one of the reasons; null: none.
const json* event_of(const facts& f, const json& object,
                     std::initializer_list<std::string_view> reasons);

// -- in words -----------------------------------------------------------------

std::string ago(const facts& f, std::optional<instant> t);  // "12s ago"
std::string span(const facts& f, std::optional<instant> t); // "12s"
/// "event Unhealthy, 3s ago, 12 times: Readiness probe failed: ..."
std::string told(const facts& f, const json& event);
/// "condition Ready is False for 3m (ContainersNotReady): containers with unready status: [main]"
std::string said(const facts& f, const json& condition);

} // namespace troupe::why
