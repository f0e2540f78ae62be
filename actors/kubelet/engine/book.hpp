// What the engine knows of the runtime's pods: whose an id is, what the last list showed, and which
// pods are to be checked next. Pure. Only a list takes longer with more pods.
#pragma once

#include "runtime/base/types.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace troupe::engine {

class book {
public:
  /// Pods that a round checks without a reason, in case an event was lost unnoticed.
  static constexpr std::size_t checked_in_turn = 4;

  /// A sandbox or container was made.
  void made(const std::string& id, const std::string& uid);
  /// These two take effect with the next round: events may still be on their way.
  void removed(const std::string& id);
  /// `as_of`: `makes()` when the look began; it says nothing of what was made since.
  void emptied(const std::string& uid, std::uint64_t as_of = UINT64_MAX);
  std::uint64_t makes() const { return makes_; }

  /// The pod that an event concerns; empty: nothing is left of it; nothing: the id is unknown.
  /// The runtime's state may lag behind an end, so rounds 1, 2, 4 and 8 after it check the pod too.
  std::optional<std::string> heard(const runtime::change& of);

  /// The uids of the pods to check now.
  std::set<std::string> round();

  /// What is made from now on may be missing in the next `take`.
  void begin_list() { ++lists_; }
  /// The uids of the pods that differ from the last list, or were changed by `made` since.
  std::set<std::string> take(const runtime::inventory& all);

private:
  struct pod {
    std::set<std::string> ids;
    std::size_t print = 0;     // of the last list; 0: not known
    std::uint64_t made_in = 0; // `lists_` when it last got an id; 0: never
    std::uint64_t made_as = 0; // likewise `makes_`
    bool empty = false;
  };
  void forget(const std::string& uid);

  std::map<std::string, pod> pods_;           // by uid
  std::map<std::string, std::string> owners_; // uid by id
  std::map<std::string, unsigned> ended_;     // by uid: rounds since
  std::vector<std::string> removed_;          // ids
  std::vector<std::string> emptied_;          // uids
  std::string last_checked_;
  std::uint64_t lists_ = 1;
  std::uint64_t makes_ = 0;
};

} // namespace troupe::engine
