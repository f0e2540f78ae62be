// Codes and sessions of the console.
#include "actors/api/auth/session.hpp"
#include "config/api/peek.hpp"
#include "config/codec/base64.hpp"

#include <doctest/doctest.h>

#include <random>

namespace troupe::authn::session_tests {

token_authority some_keys() {
  auto key = pki::key::generate().value();
  return {.signs = key,
          .verifies = {key},
          .issuer = "here",
          .audiences = {"here"},
          .key_set_address = {}};
}

struct given {
  instant noon = instant{} + std::chrono::seconds{1'800'000'000};
  token_authority keys = some_keys();
  pass code{pass_use::code, "open-sesame"};
  pass_holder ada{.who = {.name = "ada", .groups = {"a", "b"}, .uid = {}},
                  .until = noon + 10min,
                  .session_ends = noon + 2h};
  std::string secret = secret_for(keys, code, ada).value();
};

TEST_CASE_FIXTURE(given, "console: a pass is its holder's until it ends") {
  CHECK((holder_of(keys, code, secret, noon + 599s).value() == ada));
  CHECK((holder_of(keys, code, secret, noon + 600s).error().reason == reason::unauthorized));
  CHECK(!holder_of(keys, code, "", noon));
}

TEST_CASE_FIXTURE(given, "console: a Secret is good for one pass, one use and one cluster") {
  CHECK(!holder_of(keys, {pass_use::code, "another"}, secret, noon));
  CHECK(!holder_of(keys, {pass_use::session, code.text}, secret, noon));
  CHECK(!holder_of(some_keys(), code, secret, noon));
}

TEST_CASE_FIXTURE(given, "console: what the Secret holds is no token") {
  CHECK(!read(keys, codec::from_base64(api::peek_text(secret, {"data", "proof"})).value_or("")));
}

TEST_CASE_FIXTURE(given, "console: a name that is no UTF-8 is refused") {
  ada.who.name = "ada\xff";
  CHECK(!secret_for(keys, code, ada));
}

TEST_CASE_FIXTURE(given, "console: no changed letter of a Secret makes another holder") {
  std::mt19937 random{17};
  for (int round = 0; round < 500; ++round) {
    auto changed = secret;
    auto at = random() % changed.size();
    changed[at] = static_cast<char>('a' + random() % 26);
    auto found = holder_of(keys, code, changed, noon);
    CHECK((!found || *found == ada));
  }
}

} // namespace troupe::authn::session_tests
