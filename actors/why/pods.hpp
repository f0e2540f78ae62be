// What the situations of pods share.
#pragma once

#include "actors/why/situations.hpp"

namespace troupe::why {

/// A container of a pod: what was asked for, and what became of it.
struct container_view {
  std::string name;
  bool init = false;
  const json& spec;
  const json& status;

  std::string waiting() const { return text(status, {"state", "waiting", "reason"}); }
  std::string waits_because() const { return text(status, {"state", "waiting", "message"}); }
  bool running() const { return !at(status, {"state", "running"}).is_null(); }
  /// How it ended last: now, or before it was started again. Null: it never ended.
  const json& last_end() const;
  std::int64_t restarts() const { return number(status, {"restartCount"}); }
};
std::vector<container_view> containers_of(const json& pod);

/// It has a node, and has neither ended nor is it being deleted.
bool lives_on_node(const json& pod);
/// "exit code 1 (Error), 3s ago, after 2s"
std::string end_text(const facts& f, const json& terminated);
/// What an exit code usually means; empty: nothing in particular.
std::string meaning_of_exit(std::int64_t code);
/// "kubectl logs web-1 -n default -c main --previous"
std::string logs_command(const json& pod, const container_view& c, bool previous);

/// The node of the pod; null: there is none, or it was not read.
const json* node_of(const facts& f, const json& pod);
bool is_ready_node(const json& node);
/// Adds what the checks of its machine have found, each with its fix.
void add_machine_problems(const json& node, finding& out);

/// Adds why the pod is on its node: who chose it, and which others would do.
void add_place(const facts& f, const json& pod, finding& out);

/// Pods by what troubles them, the most first. Of pods that look alike from outside one is
/// explained.
struct pod_group {
  told_finding why;
  std::vector<const json*> pods;
  std::string named() const; // "pod web-1 and 2 more"
};
std::vector<pod_group> troubles_of(const facts& f, const std::vector<const json*>& pods);
/// One pod of each outward sign of trouble: those whose details are worth reading.
std::vector<const json*> samples_of(const std::vector<const json*>& pods, std::size_t most = 4);
/// Adds what the groups say, and what would change it.
void add_troubles(const std::vector<pod_group>& groups, finding& out);

} // namespace troupe::why
