#include "actors/controllers/account_tokens/plan.hpp"
#include "config/codec/base64.hpp"
#include "tests/support/world.hpp"

#include <doctest/doctest.h>

namespace troupe::account_tokens {
namespace {

namespace of = control::of;
using nlohmann::json;

/// An account and the Secret of Kubernetes' page about it.
struct setting {
  setting() {
    w.put(of::service_accounts, {{"metadata", {{"name", "ci"}, {"namespace", "a"}}}});
    w.put(secrets,
          {{"metadata",
            {{"name", "ci-token"}, {"namespace", "a"}, {"annotations", {{account_name, "ci"}}}}},
           {"type", secret_type}});
  }
  int settle(duration missing = {}) {
    return tests::settle(w, [&]() -> control::actions {
      if (!w.has(secrets, "a", "ci-token"))
        return {};
      auto data = w.tree(secrets, "a", "ci-token").value("data", json::object());
      auto text = [&](const char* key) {
        return codec::from_base64(data.value(key, "")).value_or("");
      };
      observed o{.now = w.now,
                 .secret = w.get(secrets, "a", "ci-token").meta,
                 .token = text("token"),
                 .ca = text("ca.crt"),
                 .ns = text("namespace"),
                 .missing = missing,
                 .cluster_ca = "PEM"};
      if (w.has(of::service_accounts, "a", "ci"))
        o.account_uid = w.get(of::service_accounts, "a", "ci").meta.uid;
      return plan(o, [](const auto& secret, const auto& account, const auto& uid, instant) {
        return result<std::string>{secret.ns + "." + account + "." + uid};
      });
    });
  }
  std::string data(const char* key) {
    return codec::from_base64(w.tree(secrets, "a", "ci-token")["data"][key].get<std::string>())
      .value();
  }
  tests::world w;
};

TEST_CASE("account tokens: a Secret gets its token, the CA and the namespace, once") {
  setting s;
  auto uid = s.w.get(of::service_accounts, "a", "ci").meta.uid;
  CHECK(s.settle() == 1);
  CHECK(s.data("token") == "a.ci." + uid);
  CHECK(s.data("ca.crt") == "PEM");
  CHECK(s.data("namespace") == "a");
  CHECK(s.w.get(secrets, "a", "ci-token").meta.annotations.at(account_uid) == uid);
  CHECK(s.settle() == 0);
  s.w.change(secrets, "a", "ci-token", [](json& t) { t["data"].erase("ca.crt"); });
  CHECK(s.settle() == 1);
  CHECK(s.data("ca.crt") == "PEM");
}

TEST_CASE("account tokens: the Secret goes with its account, also when another has its name") {
  setting s;
  s.settle();
  s.w.erase(of::service_accounts, "a", "ci");
  CHECK(s.settle(1s) == 0); // it may not have been seen yet
  CHECK(s.w.has(secrets, "a", "ci-token"));
  s.w.put(of::service_accounts, {{"metadata", {{"name", "ci"}, {"namespace", "a"}}}});
  s.settle(patience);
  CHECK_FALSE(s.w.has(secrets, "a", "ci-token"));
}

} // namespace
} // namespace troupe::account_tokens
