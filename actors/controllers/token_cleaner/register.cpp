#include "actors/controllers/registrations.hpp"
#include "actors/controllers/token_cleaner/plan.hpp"
#include "config/api/peek.hpp"
#include "config/codec/base64.hpp"

namespace troupe::control {
namespace {

constexpr auto home = "kube-system";

bool is_token(const api::object& o) {
  if (o.meta.ns != home)
    return false;
  auto type = api::peek_text(*o.body, {"type"});
  return type == "bootstrap.kubernetes.io/token" || type == "troupe.io/console";
}

} // namespace

registration token_cleaner_controller(const dependencies&) {
  registration out;
  out.name = "token-cleaner";
  out.component = "token-cleaner";
  out.reads = {token_cleaner::secrets};
  out.concerns = [](const cache&, const resource&, const api::object_ptr& now,
                    const api::object_ptr&, keys& due) {
    if (now && is_token(*now))
      due.insert(now->meta.name);
  };
  out.plan = [](const cache& c, const std::string& name, const moment& m) -> actions {
    auto secret = c.get(token_cleaner::secrets, home, name);
    if (!secret || !is_token(*secret))
      return {};
    auto text = api::peek_text(*secret->body, {"data", "expiration"});
    return token_cleaner::plan({.secret = secret->meta,
                                .expiration = codec::from_base64(text).value_or(text),
                                .now = m.now});
  };
  return out;
}

} // namespace troupe::control
