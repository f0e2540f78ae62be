// When an owner that no informer shows is believed to be absent. Of the masters' own kinds, a get
// decides. A get for another server's kind finds nothing without the APIService either, so that one
// is asked for afterwards (docs/adr/0028).
#pragma once

#include "actors/controllers/collector/graph.hpp"

namespace troupe::collector {

class inquiry {
public:
  /// Tells the graph what became of an object. Null `now`: it is shown no more; null `before`: it
  /// is new.
  void learn(graph& g, const control::resource& of, const api::object_ptr& now,
             const api::object_ptr& before);

  struct question {
    identity who;
    std::string about{}; // of an APIService: the uid of the owner that was not found
  };
  /// The resource in the version that is followed now; nullopt: in none.
  using followed = std::function<std::optional<control::resource>(const control::resource&)>;

  /// What to ask now. An owner whose kind is not followed waits for that.
  std::vector<question> questions(graph& g, const followed& version_of);
  /// `yes`: the object with that uid is there.
  void hear(graph& g, const question& q, bool yes);

private:
  bool kept_elsewhere(const control::resource& of) const;

  std::map<std::string, std::string> servers_; // uids of remote APIServices, deleted ones too
  std::map<std::string, identity> waiting_;    // owners, by uid
  std::map<std::string, identity> not_found_;  // while their APIService is asked for
  std::vector<question> due_;
};

} // namespace troupe::collector
