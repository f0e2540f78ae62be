// How far the service rules of each linked node have come, and which nodes to ask next. Pure.
#pragma once

#include "actors/controllers/endpoint_sync/question.hpp"

#include <map>
#include <set>

namespace troupe::endpoint_sync {

/// A node has at most one open call. Every function costs log(nodes) for each node that it names.
class roll_call {
public:
  /// A node that stays behind for `patience` is late: it is not waited for until it has caught up.
  explicit roll_call(duration patience = {}) : patience_(patience) {}

  struct call {
    std::string node;
    std::uint64_t link = 0; // what belongs to an earlier link of the node is ignored
    revision upto{};
  };

  /// Forgets what the node had applied. The call finds out whether it has rules.
  [[nodiscard]] call linked(const std::string& name);
  /// It is called no more, but waited for until `forget` is given the answer.
  [[nodiscard]] call unlinked(const std::string& name);
  void forget(const call& of);

  /// For the nodes that are behind `wanted`, or behind an earlier one, and have no open call.
  [[nodiscard]] std::vector<call> calls(revision wanted, instant now);
  /// Once for each call. `applied`: 0 if it failed.
  void answered(const call& to, revision applied, instant now);

  /// What all nodes but the late ones have applied; `every_revision` if none of them has rules.
  [[nodiscard]] revision confirmed() const;
  [[nodiscard]] bool has_rules() const { return !late_.empty() || confirmed() < every_revision; }
  /// The nodes that lack this revision, in words: "a, b, c and others"; empty: none.
  [[nodiscard]] std::string awaited(revision upto) const { return names(awaited_, upto); }
  [[nodiscard]] std::string late(revision upto) const { return names(late_, upto); }

private:
  struct node {
    std::uint64_t link = 0;
    bool linked = true;
    bool late = false;
    revision applied{};
    revision asked{};
    instant since{}; // when it was first asked for that
  };
  using by_applied = std::set<std::pair<revision, std::string>>;

  static std::string names(const by_applied& all, revision upto);
  void unfile(const std::string& name, const node& n);

  duration patience_;
  std::map<std::string, node> nodes_;
  by_applied awaited_; // each node is in this or in `late_`
  by_applied late_;
  by_applied idle_; // linked, and without an open call
  revision wanted_{};
  std::uint64_t links_ = 0;
};

} // namespace troupe::endpoint_sync
