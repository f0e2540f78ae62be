// One look at the disk and the process ids, on a driver's thread: frees what evicted pods left,
// removes images, and only if that is not enough names a pod that has to go.
#pragma once

#include "actors/kubelet/pod/make.hpp"
#include "actors/kubelet/relief/plan.hpp"
#include "runtime/base/driver.hpp"
#include "runtime/disks/driver.hpp"

namespace troupe::kubelet::relief {

struct round_settings {
  std::shared_ptr<runtime::driver> driver; // answers on threads of its own
  std::shared_ptr<runtime::host> host;
  std::shared_ptr<const node_facts> node;
  node_settings limits;
  std::shared_ptr<const node_boards> boards;
  std::uint32_t images_high = 85; // percent of the disk; 100: no image is ever removed
  std::uint32_t images_low = 80;
  std::string sandbox_image;
  std::shared_ptr<disks::driver> claims{}; // null: the node keeps none
};

struct round_outcome {
  std::vector<eviction> evictions;
  std::vector<std::string> removed; // images
  std::string trouble;              // why it could not do all; empty: it could
  std::optional<disks::local_claim> filler{}; // a claim that is newly found to fill the disk
  std::string blame{};                        // what is said of it
};

/// Used by one thread at a time.
class rounds {
public:
  explicit rounds(round_settings with) : with_(std::move(with)) {}
  /// `objects`: the node's pods. `now`: of a steady clock.
  round_outcome make(const std::vector<api::object_ptr>& objects, instant now);

private:
  void learn(const std::vector<api::object_ptr>& objects, instant now);
  result<void> clear_evicted();
  result<std::set<std::string>> images_in_use() const;
  result<void> collect_images(instant now, round_outcome& to);
  result<std::vector<footprint>> measure(const std::optional<shortage>& lack,
                                         const runtime::machine_facts& machine) const;
  std::string weigh_claims(const std::optional<shortage>& lack,
                           const runtime::machine_facts& machine, std::vector<footprint>& all,
                           round_outcome& to);
  result<void> evict(instant now, round_outcome& to);

  struct tenant {
    pod view;
    std::optional<instant> evicted;
    duration grace{};     // that it got then
    bool over = false;    // as the API has it
    bool cleared = false; // its containers, logs and emptyDirs are gone
  };
  round_settings with_;
  std::map<std::string, tenant> pods_; // by uid
  pressure pressed_;                   // when this round began
  std::vector<api::object_ptr> learnt_; // what `pods_` was made of
  image_book images_;
  std::optional<instant> images_seen_;
  std::string blamed_; // the directory of the last filler, while the pressure lasts
};

} // namespace troupe::kubelet::relief
