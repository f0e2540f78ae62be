#include "actors/api/meters/access.hpp"

#include <doctest/doctest.h>

namespace troupe::meters {
namespace {

bool has(const std::string& text, const std::string& line) {
  return text.find("\n" + line + "\n") != text.npos;
}

TEST_CASE("meters: who asks is counted by result, and by names that nobody can make up") {
  access all;
  auto ask = [&](const char* name) {
    api::user who{.name = name, .groups = {}, .uid = {}};
    all.authenticated(&who, 1500us);
  };
  ask("admin");
  ask("jane@example.com");
  ask("system:serviceaccount:default:robot");
  ask("eve");
  all.authenticated(nullptr, 0s);
  all.authorized(true);
  all.authorized(true);
  all.authorized(false);
  auto text = all.text();
  CHECK(has(text, "authentication_attempts{result=\"success\"} 4"));
  CHECK(has(text, "authentication_attempts{result=\"failure\"} 1"));
  CHECK(has(text, "authentication_duration_seconds_bucket{result=\"success\",le=\"0.001\"} 0"));
  CHECK(has(text, "authentication_duration_seconds_bucket{result=\"success\",le=\"0.002\"} 4"));
  CHECK(has(text, "authenticated_user_requests{username=\"admin\"} 1"));
  CHECK(has(text, "authenticated_user_requests{username=\"email_id\"} 1"));
  CHECK(has(text, "authenticated_user_requests{username=\"other\"} 2"));
  CHECK(has(text, "authorization_attempts_total{result=\"allowed\"} 2"));
  CHECK(has(text, "authorization_attempts_total{result=\"denied\"} 1"));
}

TEST_CASE("meters: admission is timed by plugin, operation, type and outcome") {
  access all;
  using operation = admission_meter::operation;
  auto& plugin = all.admission("PodSecurity", "validate");
  plugin.add(operation::create, false, 20ms);
  all.admission("PodSecurity", "validate").add(operation::create, false, 3s);
  plugin.add(operation::create, true, 1ms);
  plugin.add(operation::remove, false, 1ms);
  auto text = all.text();
  CHECK(text.find("DELETE") != text.npos);
  CHECK(text.find("UPDATE") == text.npos); // a series appears with its first value
  const std::string name = "apiserver_admission_controller_admission_duration_seconds";
  const std::string labels =
    "name=\"PodSecurity\",operation=\"CREATE\",rejected=\"false\",type=\"validate\"";
  CHECK(has(text, "# TYPE " + name + " histogram"));
  CHECK(has(text, name + "_bucket{" + labels + ",le=\"0.005\"} 0"));
  CHECK(has(text, name + "_bucket{" + labels + ",le=\"0.025\"} 1"));
  CHECK(has(text, name + "_bucket{" + labels + ",le=\"+Inf\"} 2"));
  CHECK(has(text, name + "_count{" + labels + "} 2"));
  CHECK(has(text, name + "_sum{" + labels + "} 3.02"));
  all.admission("", "validate").add(operation::create, true, 1ms);
  CHECK(has(all.text(), "apiserver_admission_step_admission_duration_seconds_count{operation="
                        "\"CREATE\",rejected=\"true\",type=\"validate\"} 1"));
}

} // namespace
} // namespace troupe::meters
