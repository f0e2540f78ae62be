// The keys of an OpenID Connect issuer: how they are found, and how seldom they are asked for.
#include "actors/api/worker/issuer.hpp"
#include "actors/api/worker/worker.hpp"
#include "past_replica.hpp"
#include "tests/support/api_world.hpp"
#include "tests/support/deterministic.hpp"

#include <doctest/doctest.h>

#include <map>

namespace troupe::api_worker {
namespace {

struct issuer {
  deterministic actors;
  pki::key key = pki::key::generate().value();
  std::map<std::string, std::string> pages{
    {"https://login.example/.well-known/openid-configuration",
     R"({"issuer":"https://login.example/","jwks_uri":"https://keys.example/all"})"},
    {"https://keys.example/all", pki::key_set({key})}};
  std::vector<std::string> asked;
  std::shared_ptr<authn::oidc_keys_board> board = std::make_shared<authn::oidc_keys_board>();
  issuer_actor fetcher = spawn_issuer(
    actors.at("issuer"),
    {.issuer = "https://login.example/",
     .get =
       [this](const std::string& url, const std::function<void(result<std::string>)>& then) {
         asked.push_back(url);
         auto found = pages.find(url);
         if (found == pages.end())
           return then(failure{.message = "no"});
         then(found->second);
       },
     .board = board});

  void fetch() { CHECK(actors.ask<keys_fetched>(fetcher, fetch_keys{})); }
  std::size_t known() {
    auto keys = board->get();
    return keys ? keys->size() : 0;
  }
};

TEST_CASE("issuer: its description names where its keys are") {
  issuer i;
  CHECK(i.known() == 0);
  i.fetch();
  CHECK(i.known() == 1);
  CHECK(i.board->get()->front().id == i.key.id());
  CHECK(i.asked.size() == 2);
}

TEST_CASE("issuer: whoever shows random keys does not make us ask for each") {
  issuer i;
  for (int n = 0; n < 100; ++n)
    i.fetch();
  CHECK(i.asked.size() == 2);
  i.actors.advance(between_fetches);
  i.fetch();
  CHECK(i.asked.size() == 4);
}

TEST_CASE("issuer: what cannot be fetched leaves the keys that are known") {
  issuer i;
  i.fetch();
  i.pages.clear();
  i.actors.advance(between_fetches);
  i.fetch(); // is answered all the same
  CHECK(i.known() == 1);
  i.pages = {{"https://login.example/.well-known/openid-configuration",
              R"({"issuer":"https://evil.example","jwks_uri":"https://keys.example/all"})"},
             {"https://keys.example/all", R"({"keys":[]})"}};
  i.actors.advance(between_fetches);
  i.fetch();
  CHECK(i.known() == 1); // another issuer's description counts for nothing
  CHECK(i.asked.size() == 4);
}

TEST_CASE("issuer: a withdrawn key goes within a minute, though nobody shows an unknown one") {
  issuer i;
  i.fetch();
  i.pages["https://keys.example/all"] = R"({"keys":[]})";
  i.actors.advance(61s);
  CHECK(i.known() == 0);
}

TEST_CASE("issuer: keys that it has not confirmed for a day are dropped, and come back with it") {
  issuer i;
  i.fetch();
  auto pages = std::exchange(i.pages, {});
  i.actors.advance(23h);
  CHECK(i.known() == 1);
  i.actors.advance(1h + 2min);
  CHECK(i.known() == 0);
  i.pages = pages;
  i.actors.advance(between_fetches);
  i.fetch();
  CHECK(i.known() == 1);
}

TEST_CASE("issuer: a review of a token by an unknown key has the keys fetched first") {
  issuer i;
  support::api_world world;
  past_replica state{world};
  auto own =
    std::make_shared<const authn::token_authority>(authn::token_authority{.signs = i.key,
                                                                          .verifies = {i.key},
                                                                          .issuer = "api",
                                                                          .audiences = {"api"},
                                                                          .key_set_address = {}});
  auto with = std::make_shared<oidc>(
    oidc{{.issuer = "https://login.example/", .client = "troupe", .algorithms = {"ES256"}},
         i.board,
         i.fetcher});
  auto api = spawn_api(i.actors.at("api"), {.replica = state.spawn(i.actors.at("replica")),
                                            .hub = {},
                                            .catalog = world.catalog,
                                            .pages = std::make_shared<const documents>("v1.36.0"),
                                            .set = {},
                                            .tokens = own,
                                            .issuer = with});
  support::json claims{{"iss", "https://login.example/"},
                       {"aud", "troupe"},
                       {"sub", "jane"},
                       {"exp", (i.actors.now().time_since_epoch() + 1h) / 1s}};
  auto review = [&](const pki::key& signs) {
    auto r =
      support::api_world::request(api::verb::create, "authentication.k8s.io", "v1", "tokenreviews");
    r.body =
      support::json{{"spec", {{"token", pki::sign_jwt(signs, claims.dump()).value()}}}}.dump();
    auto answer = i.actors.ask<client::called>(api, client::call{std::move(r)});
    REQUIRE(answer);
    return support::api_world::read(std::move(answer->answer)).body["status"];
  };
  CHECK(review(i.key)["user"]["username"] == "https://login.example/#jane");
  CHECK(i.asked.size() == 2);
  CHECK(!review(pki::key::generate().value()).contains("authenticated"));
}

} // namespace
} // namespace troupe::api_worker
