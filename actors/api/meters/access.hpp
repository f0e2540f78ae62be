// What the workers of a master count of who asks, what they may, and what admission takes, under
// Kubernetes' names. Thread-safe.
#pragma once

#include "actors/api/meters/histogram.hpp"
#include "config/api/request.hpp"
#include "config/base/clock.hpp"

#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

namespace troupe::meters {

/// What one admission plugin, or one whole step, takes and refuses.
class admission_meter {
public:
  enum class operation : std::uint8_t { connect, create, remove, update }; // by their labels

  admission_meter();
  void add(operation what, bool rejected, duration took);
  /// The series that have a value; `before` and `after` are labels with their commas.
  void write(std::string& out, const char* name, const std::string& before,
             const std::string& after) const;

private:
  mutable std::mutex lock_;
  std::vector<histogram> series_; // of each operation: admitted, rejected
};

class access {
public:
  /// Somebody was recognized; or nobody, who is null.
  void authenticated(const api::user* who, duration took);
  void authorized(bool allowed);
  /// Of a plugin, or of a whole step (`plugin` is empty). `type`: admit or validate. It lives as
  /// long as this, so it is looked up once.
  admission_meter& admission(const std::string& plugin, const std::string& type);
  std::string text() const;

private:
  void write_admission(std::string& out, const char* name, bool steps) const;

  mutable std::mutex lock_;
  std::map<std::string, histogram> recognized_; // by result
  std::map<std::string, std::uint64_t> users_;  // by the few names that are told apart
  std::map<std::string, std::uint64_t> judged_; // by result
  std::map<std::pair<std::string, std::string>, admission_meter> admission_; // by plugin and type
};

} // namespace troupe::meters
