#include "actors/api/meters/access.hpp"

#include <algorithm>
#include <array>
#include <chrono>

namespace troupe::meters {
namespace {

constexpr std::array<double, 15> authentication_bounds{0.001, 0.002, 0.004, 0.008, 0.016,
                                                       0.032, 0.064, 0.128, 0.256, 0.512,
                                                       1.024, 2.048, 4.096, 8.192, 16.384};
constexpr std::array<double, 6> admission_bounds{0.005, 0.025, 0.1, 0.5, 1, 2.5};
constexpr std::array operation_labels{"CONNECT", "CREATE", "DELETE", "UPDATE"};

double seconds(duration d) { return std::chrono::duration<double>(d).count(); }

/// Names that anybody can make up are no series of their own.
std::string user_label(const std::string& name) {
  constexpr std::array<std::string_view, 5> known{"admin", "client", "kube_proxy", "kubelet",
                                                  "system:serviceaccount:kube-system:default"};
  if (std::find(known.begin(), known.end(), name) != known.end())
    return name;
  return name.find('@') == name.npos ? "other" : "email_id";
}

std::string label(const char* name, const std::string& value) {
  return std::string{name} + "=\"" + value + "\"";
}

} // namespace

admission_meter::admission_meter()
    : series_(2 * operation_labels.size(), histogram{admission_bounds}) {}

void admission_meter::add(operation what, bool rejected, duration took) {
  const std::lock_guard guard{lock_};
  series_[2 * static_cast<std::size_t>(what) + (rejected ? 1 : 0)].add(seconds(took));
}

void admission_meter::write(std::string& out, const char* name, const std::string& before,
                            const std::string& after) const {
  const std::lock_guard guard{lock_};
  for (std::size_t i = 0; i < series_.size(); ++i) {
    if (series_[i].count() == 0)
      continue;
    auto labels = before + label("operation", operation_labels.at(i / 2));
    labels.append(",").append(label("rejected", i % 2 == 1 ? "true" : "false")).append(after);
    series_[i].write(out, name, labels);
  }
}

void access::authenticated(const api::user* who, duration took) {
  std::lock_guard guard{lock_};
  recognized_.try_emplace(who ? "success" : "failure", authentication_bounds)
    .first->second.add(seconds(took));
  if (who)
    ++users_[user_label(who->name)];
}

void access::authorized(bool allowed) {
  std::lock_guard guard{lock_};
  ++judged_[allowed ? "allowed" : "denied"];
}

admission_meter& access::admission(const std::string& plugin, const std::string& type) {
  const std::lock_guard guard{lock_};
  return admission_[{plugin, type}];
}

std::string access::text() const {
  std::lock_guard guard{lock_};
  std::string out;
  write_type(out, "authentication_attempts", "counter");
  for (const auto& [result, h] : recognized_)
    write_value(out, "authentication_attempts", label("result", result), h.count());
  write_type(out, "authentication_duration_seconds", "histogram");
  for (const auto& [result, h] : recognized_)
    h.write(out, "authentication_duration_seconds", label("result", result));
  write_type(out, "authenticated_user_requests", "counter");
  for (const auto& [name, count] : users_)
    write_value(out, "authenticated_user_requests", label("username", name), count);
  write_type(out, "authorization_attempts_total", "counter");
  for (const auto& [result, count] : judged_)
    write_value(out, "authorization_attempts_total", label("result", result), count);
  write_admission(out, "apiserver_admission_controller_admission_duration_seconds", false);
  write_admission(out, "apiserver_admission_step_admission_duration_seconds", true);
  return out;
}

/// Of whole steps, or of plugins.
void access::write_admission(std::string& out, const char* name, bool steps) const {
  write_type(out, name, "histogram");
  for (const auto& [at, meter] : admission_)
    if (const auto& [plugin, type] = at; plugin.empty() == steps)
      meter.write(out, name, steps ? "" : label("name", plugin) + ",", "," + label("type", type));
}

} // namespace troupe::meters
