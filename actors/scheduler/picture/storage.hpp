// Claims, volumes and storage classes, as far as they say where a pod may go.
#pragma once

#include "actors/scheduler/picture/shape.hpp"
#include "config/api/views/volume_shelf.hpp"

#include <deque>
#include <map>
#include <set>

namespace troupe::scheduler {

enum class claim_state : std::uint8_t {
  missing,    //
  to_be_made, // of an ephemeral volume
  unbound,    //
  bound,      //
  lost,       // its volume is gone
  deleted,    // it is being deleted
};

struct claim_entry {
  std::string name;
  claim_state state = claim_state::missing;
  claim_state without = claim_state::missing; // the state while there is no such claim
  std::string volume;
  std::string storage_class;
  bool one_pod = false;   // ReadWriteOncePod
  std::int32_t users = 0; // pods on nodes
  std::shared_ptr<const views::claim> wish{}; // while it is unbound
  std::string node{};                         // where its volume is to be made
};

/// What has to be written before a pod with an unbound claim can have its node.
struct volume_order {
  api::metadata claim;
  views::volume_shelf::volume_ptr volume; // to be given to it; null: one is to be made at the node
  bool operator==(const volume_order&) const = default;
};

struct compiled_class {
  bool waits_for_consumer = false;
  std::string provisioner;      // empty: none
  std::vector<node_term> nodes; // where it makes volumes; empty: anywhere
};

/// How large a volume a class can make at some nodes.
struct compiled_capacity {
  node_term nodes;
  std::int64_t bytes = 0;
};

struct volume_zone {
  name_id key = 0;
  name_id later_key = 0; // how newer nodes call it
  std::vector<name_id> values;
};

struct compiled_volume {
  views::volume_shelf::volume_ptr said; // what it was compiled from
  bool only_some_nodes = false;
  std::vector<node_term> nodes; // one of them must hold
  std::vector<volume_zone> zones;
};

class storage {
public:
  explicit storage(interner& names);

  // They answer whether anything is different.
  bool put(const views::claim& c);
  bool drop_claim(const std::string& ns, const std::string& name);
  bool put(const views::volume& v, interner& names);
  bool drop_volume(const std::string& name);
  bool put(const views::storage_class& c, interner& names);
  bool drop_class(const std::string& name);
  // What is gone is put as one that says nothing.
  bool put(const views::csi_driver& d, interner& names);
  bool put(const views::csi_node& n, interner& names);
  bool put(const views::storage_capacity& c, interner& names);

  /// Counts as written, until the object's next version is seen or it is taken back.
  void assume(const volume_order& order, const std::string& node);
  void take_back(const volume_order& order);

  /// The claim that a pod uses, whether it is there or not.
  claim_id claim_for(const std::string& ns, const views::claim_use& use);
  /// So many more pods on nodes use it.
  void count_users(claim_id id, std::int32_t more);

  const claim_entry& claim(claim_id id) const { return claims_[id]; }
  /// Its class has volumes made or bound only for a pod that has a node.
  bool waits_for_consumer(claim_id id) const {
    return class_of(claims_[id]).waits_for_consumer;
  }
  /// Of a class that is not there: one that does nothing.
  const compiled_class& class_of(const claim_entry& c) const;
  /// By uid; nullptr: the provisioner of the claim's class does not tell.
  const std::map<std::string, compiled_capacity>* capacities_for(const claim_entry& c) const;
  /// How many volumes each CSI driver can have on a node; nullptr: any number.
  const views::amounts* limits_of(name_id node) const;
  /// With what is assumed.
  const views::volume_shelf& shelf() const { return shelf_; }
  /// nullptr: there is none of the name.
  const compiled_volume* volume(const std::string& name) const;
  /// The labels by which volumes and nodes tell their zones and regions.
  const std::vector<name_id>& zone_keys() const { return zone_keys_; }
  /// Goes up with every change.
  std::uint64_t changes() const { return changes_; }

private:
  claim_entry& entry(const std::string& ns, const std::string& name);
  bool note(bool different) {
    changes_ += different ? 1 : 0;
    return different;
  }

  std::deque<claim_entry> claims_;
  std::map<std::string, claim_id> ids_; // "namespace/name"
  std::map<std::string, compiled_volume> volumes_;
  views::volume_shelf shelf_;
  std::map<std::string, compiled_class> classes_;
  std::set<std::string> telling_;                                              // drivers
  std::map<std::string, std::map<std::string, compiled_capacity>> capacities_; // by class, by uid
  std::map<name_id, views::amounts> limits_;
  std::vector<name_id> zone_keys_;
  std::uint64_t changes_ = 0;
};

} // namespace troupe::scheduler
