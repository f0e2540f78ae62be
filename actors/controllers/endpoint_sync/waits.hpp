// The open questions of one master, and the revision of EndpointSlices that each needs. Pure.
//
// A question first waits until the slices list each of its pods as asked. A pod that is merely
// missing proves nothing: this master may be behind. Then it waits for the nodes.
#pragma once

#include "actors/controllers/endpoint_sync/question.hpp"
#include "actors/controllers/shell/ledgers.hpp"
#include "config/api/views/endpoint_slice.hpp"

namespace troupe::endpoint_sync {

/// The pods in the slices of one Service.
class listing {
public:
  explicit listing(std::string service_uid) : uid_(std::move(service_uid)) {}
  [[nodiscard]] bool fits(const std::string& service_uid) const { return service_uid == uid_; }

  /// Null: it is gone.
  void put(const std::string& name, std::shared_ptr<const views::endpoint_slice> slice);
  /// The revision from which on the slices of so many IP families show the pod as asked; nothing:
  /// they do not yet.
  [[nodiscard]] std::optional<revision> shows(const pod_facts& pod, bool leaving,
                                              std::size_t families = 1) const;

private:
  struct place {
    const views::endpoint_slice* in;
    const views::endpoint* is;
  };
  std::string uid_;
  std::map<std::string, std::shared_ptr<const views::endpoint_slice>> slices_; // by name
  std::multimap<std::string_view, place> places_;                              // by pod uid
};

/// Its cache reads Services and EndpointSlices. Without a question it parses nothing.
class waits {
public:
  using id = std::uint64_t;

  [[nodiscard]] id add(await_rules question);
  void remove(id which);
  /// Of every change of the cache.
  void note(const control::cache& c, const control::resource& of, const api::object_ptr& now,
            const api::object_ptr& before);
  /// Looks again at the pods that `add` and `note` concerned. The cache must be complete.
  /// `services`: up to where it knows them.
  void look(const control::cache& c, revision services);

  /// The highest revision that a question needs.
  [[nodiscard]] revision wanted() const {
    return listed_.empty() ? revision{} : listed_.rbegin()->first;
  }
  /// A question that needs no more than `confirmed`.
  [[nodiscard]] std::optional<id> next_done(revision confirmed) const;
  /// 0: no Service leads to its pods. Nothing: it waits for the slices.
  [[nodiscard]] std::optional<revision> needs(id which) const;
  /// What of the slices it waits for, in words.
  [[nodiscard]] const std::string& lacks(id which) const { return all_.at(which).lacks; }

private:
  struct wait {
    await_rules question;
    std::size_t unlisted = 0;
    revision needs{};
    std::string lacks = "a master that knows the Services";
  };
  using pod_of = std::tuple<std::string, id, std::size_t>; // "namespace/uid", question, place in it

  void doubt(const std::string& prefix);
  bool is_listed(const control::cache& c, const pod_facts& pod, wait& in);

  std::map<id, wait> all_;
  std::set<pod_of> unlisted_;
  std::set<pod_of> doubted_; // of those
  std::set<std::pair<revision, id>> listed_;
  control::ledgers<listing> listings_;
  id last_ = 0;
};

} // namespace troupe::endpoint_sync
