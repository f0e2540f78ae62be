// Makes a scenario's applications and the user's manifests, and keeps changing the former.
#pragma once

#include "actors/chaos/model/observer.hpp"
#include "actors/chaos/observers/objects/changes.hpp"

namespace troupe::chaos::objects {

class applications {
public:
  /// `latest` must outlive it.
  applications(stage& s, const store& latest);

  /// Fails with the API's words when an object is refused, or nothing answers for 30 s.
  void create(then<void> done);
  void begin();
  /// No new changes; those under way are still repeated until they are answered.
  void calm() { calm_ = true; }
  void stop() { calm_ = stopped_ = true; }
  std::string unrest() const;

private:
  struct running {
    application_plan plan;
    std::size_t under_way = 0;
  };
  /// `repeated`: an earlier try may have been applied.
  using answered = std::function<void(const result<answer>&, bool repeated)>;

  void insist(const call& request, answered done, int tries = 0);
  void perform(running& app, const order& o, const then<void>& done);
  void create_manifest(std::size_t index, const then<void>& done);
  void await_change(running& app);

  stage& stage_;
  const store& latest_;
  random_source random_;
  std::vector<running> all_;
  std::optional<instant> give_up_; // while the objects are created
  std::string last_failure_;
  bool calm_ = false;
  bool stopped_ = false;
};

} // namespace troupe::chaos::objects
