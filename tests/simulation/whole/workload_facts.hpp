// What must hold of StatefulSets, DaemonSets, Jobs, CronJobs and claims, at every revision of the
// history. It reads the objects by itself, not through the controllers' views.
#pragma once

#include "config/api/object.hpp"
#include "tests/simulation/report.hpp"

#include <set>

namespace troupe::sim {

class workload_facts {
public:
  explicit workload_facts(report& to) : to_(to) {}

  /// The next change of any object; null: it is gone.
  void take(const std::string& key, const api::object_ptr& o);
  /// Why they are not at rest; empty: they are.
  std::string unrest() const;

private:
  /// By the uids of a Job's pods.
  struct job_story {
    std::set<std::string> succeeded;
    std::set<std::string> owed;    // succeeded with the finalizer: they have to be counted
    std::set<std::string> indexes; // that have succeeded
    std::map<std::string, std::set<std::string>> noted; // ever, as "succeeded" or as "failed"
  };
  void take_worker(const api::object& pod, job_story& story);
  void take_job(const api::object& job);
  void take_claim(const api::object& claim);
  void take_volume(const api::object& volume);
  void expect(bool holds, const api::object& of, const std::string& otherwise);
  std::string restless(const api::object& o) const;

  report& to_;
  std::map<std::string, api::object_ptr> objects_; // by key
  std::map<std::string, job_story> jobs_;          // by uid
  std::map<std::string, std::string> runs_;        // uids of CronJobs' Jobs, by name
  std::map<std::string, std::string> volume_of_;   // names, by the claim's uid
  std::map<std::string, std::string> claim_of_;    // uids, by the volume's name
};

} // namespace troupe::sim
