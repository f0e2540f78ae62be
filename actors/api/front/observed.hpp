// One HTTP request as those see it who look on: the audit log, the access log, the metrics.
#pragma once

#include "actors/api/audit/backlog.hpp"
#include "actors/api/audit/event.hpp"
#include "actors/api/audit/lines.hpp"
#include "actors/api/front/metrics.hpp"
#include "actors/api/http/message.hpp"

#include <atomic>
#include <memory>

namespace troupe::front {

/// Who looks on; shared by all requests of a master.
struct observers {
  std::shared_ptr<request_metrics> metrics = std::make_shared<request_metrics>();
  std::shared_ptr<const audit::policy> policy; // null: nothing is audited
  std::shared_ptr<audit::lines> log;           // null: none
  std::shared_ptr<audit::backlog> webhook;     // null: none
  std::shared_ptr<audit::lines> access;        // null: no access log
  std::uint32_t access_every = 1;              // one line of so many requests
  std::atomic<std::uint64_t> audited{0};
  std::atomic<std::uint64_t> seen{0};
  std::function<instant()> now; // thread-safe; set by the gateway
  schema::catalog_ptr kinds;    // likewise
  /// Whether somebody reads of requests one by one.
  bool reads() const { return policy || access; }
  /// An audit event, to all who get them.
  void audit(std::string event);
  /// apiserver_* of what looks on.
  std::string text() const;
};
using observers_ptr = std::shared_ptr<observers>;

/// Where a request came from, as the logs say it.
struct origin {
  std::string uri;
  std::string agent;
  std::vector<std::string> sources; // the client's first
  std::string id;                   // Audit-Id
};
origin origin_of(const http::request& r);

/// Usable from any thread.
class observed {
public:
  /// `what` is what the API is asked; when somebody reads of it, it gets the trail that its worker
  /// fills in.
  static std::shared_ptr<observed> begin(observers_ptr with, origin from, api::request& what);
  /// The user is known, and what they may.
  void known();
  /// A long answer begins.
  void started(int code);
  /// Once; later calls say nothing.
  void ended(int code, const api::response* answer = nullptr);
  /// Whoever should have answered did not: what it does with the trail from now on is not read.
  void lost(const failure& why);
  const std::string& id() const { return from_.id; }

private:
  void say(audit::stage at, instant now, const audit::answered& with);
  audit::facts facts() const;

  observers_ptr with_;
  origin from_;
  mutable std::mutex lock_;
  api::request what_; // without its body, unless the policy wants bodies
  std::shared_ptr<api::trail> trail_;
  audit::decision decided_;
  bool decided_once_ = false;
  bool over_ = false;
  instant received_{};
  cause_id arrival_{}; // its first message in the trace
  std::string asker_;  // of that
};
using observed_ptr = std::shared_ptr<observed>;

} // namespace troupe::front
