// When certificates are renewed, whom a master signs for, and what a keeper does with time.
#include "actors/main/certificates/master_files.hpp"
#include "actors/main/master/renewal/keeper.hpp"
#include "actors/main/master/renewal/plan.hpp"
#include "config/pki/cluster.hpp"
#include "config/pki/files.hpp"
#include "tests/support/deterministic.hpp"

#include <doctest/doctest.h>

#include <filesystem>

namespace troupe::renewal {
namespace {

namespace fs = std::filesystem;

pki::authority make_ca(instant now) { return pki::authority::generate("kubernetes", now).value(); }

struct folder {
  std::string path;
  folder() {
    auto pattern = (fs::temp_directory_path() / "troupe-renewal-XXXXXX").string();
    REQUIRE(mkdtemp(pattern.data()) != nullptr);
    path = pattern;
  }
  ~folder() { fs::remove_all(path); }
};

TEST_CASE("renewal: between 70 and 90 % of a certificate's life, however short it is") {
  instant now = instant{} + 24h * 20000;
  auto ca = make_ca(now);
  for (duration life : {duration{24h * 365}, duration{40s}}) {
    auto cert = ca.issue(pki::node_subject("n1"), now, life)->cert;
    CHECK(due_at(cert, 0) - now >= life / 10 * 7 - 1s);
    CHECK(due_at(cert, 0) - now <= life / 10 * 7 + 1s);
    CHECK(due_at(cert, 1) - now >= life / 10 * 9 - 1s);
    CHECK(due_at(cert, 1) < cert.not_after());
  }
  CHECK(look_every(ca.issue(pki::node_subject("n1"), now, 24h * 365)->cert) == 1min);
  CHECK(look_every(ca.issue(pki::node_subject("n1"), now, 10s)->cert) == 1s);
}

TEST_CASE("renewal: a node gets its own name, and no address of a master's or of the API's") {
  std::set<std::string> taken{"10.96.0.1", "10.0.0.1", "127.0.0.1"};
  auto asks = [&](pki::subject what) -> std::string {
    auto secret = pki::key::generate().value();
    auto request = pki::signing_request::make(secret, what).value();
    auto out = subject_for("n1", request, taken);
    if (!out)
      return out.error().message;
    CHECK(out->who == pki::node_subject("n1").who);
    CHECK(out->dns == std::vector<std::string>{"n1"}); // whatever it asks for
    std::string ips;
    for (const auto& ip : out->ips)
      ips += ip + " ";
    return ips;
  };
  auto own = pki::node_subject("n1");
  own.dns = {"n1", "kubernetes.default.svc"};
  own.ips = {"10.0.0.7", "127.0.0.1"};
  CHECK(asks(own) == "10.0.0.7 127.0.0.1 ");
  own.ips = {"10.96.0.1"};
  CHECK(asks(own) == "renew the certificate of n1: 10.96.0.1 is not its address");
  own.ips = {"10.0.0.1"};
  CHECK(asks(own) == "renew the certificate of n1: 10.0.0.1 is not its address");
  CHECK(asks(pki::node_subject("n2"))
        == "renew the certificate of n1: the request is for system:node:n2");
  CHECK(asks(pki::admin_subject())
        == "renew the certificate of n1: the request is for kubernetes-admin");
}

TEST_CASE("replace: whenever it is cut short, a whole pair is found") {
  folder at;
  instant now = instant{} + 24h * 20000;
  auto ca = make_ca(now);
  auto first = ca.issue(pki::node_subject("n1"), now).value();
  auto second = ca.issue(pki::node_subject("n1"), now).value();
  REQUIRE(pki::save(first, at.path, "x"));
  auto found = [&] {
    auto pair = pki::load_credential(at.path, "x");
    REQUIRE_MESSAGE(pair, pair.error().message);
    return pair->secret.same_public(second.secret) ? 2 : 1;
  };
  // the next key is there, the certificate is not
  REQUIRE(
    pki::write_file(at.path + "/x.key.next", second.secret.private_pem(), pki::secrecy::secret));
  CHECK(found() == 1);
  // the certificate is there, the key still waits
  REQUIRE(pki::write_file(at.path + "/x.crt", second.cert.to_pem(), pki::secrecy::open));
  CHECK(found() == 2);
  CHECK_FALSE(fs::exists(at.path + "/x.key.next"));
  CHECK(found() == 2);
  REQUIRE(pki::replace(first, at.path, "x"));
  CHECK(found() == 1);
}

/// The keeper of a master whose certificates live 100 s.
struct kept {
  folder at;
  deterministic actors;
  settings::master with;
  certificates_ptr board;
  std::vector<std::string> used;

  kept() {
    with.name = "m";
    with.data_dir = at.path;
    with.certificate_duration = 100s;
    REQUIRE(write_master(with, pki::make_shared_secrets(actors.now()).value(), {}, actors.now()));
    auto files = start_upkeep(with, actors.now()).value();
    board = std::make_shared<certificates_board>(files->look({}, actors.now()).held);
    spawn_keeper(
      actors.at("keeper"),
      {.kept = board,
       .files = files,
       .thread = actors.world.make_pool(actors.process, 1),
       .masters = [] { return std::vector<master_at>{}; },
       .linked = [] { return true; },
       .use = [this](const std::string& name, const pki::credential&) { used.push_back(name); },
       .clock = [this] { return actors.now(); }});
  }
  pki::certificate now() { return board->get().at("peer").cert; }
};

TEST_CASE("keeper: a certificate has its successor, on disk and in use, before it ends") {
  kept k;
  const auto first = k.now();
  k.actors.advance(60s);
  CHECK(k.used.empty());
  k.actors.advance(35s);
  CHECK(k.used == std::vector<std::string>{"apiserver", "peer"});
  CHECK(k.now().not_after() > first.not_after());
  CHECK(k.now().about() == first.about());
  auto on_disk = pki::load_credential(k.at.path + "/pki", "peer");
  REQUIRE(on_disk);
  CHECK(on_disk->cert.to_pem() == k.now().to_pem());
  for (int i = 0; i < 5; ++i) { // and so on, with nobody doing anything
    k.actors.advance(100s);
    CHECK(k.now().valid_at(k.actors.now()));
  }
}

TEST_CASE("keeper: what could not be renewed is tried again while the old one is good") {
  kept k;
  const auto key = k.at.path + "/pki/ca.key";
  fs::rename(key, key + ".away");
  k.actors.advance(90s);
  CHECK(k.used.empty());
  fs::rename(key + ".away", key);
  k.actors.advance(6s);
  CHECK(k.used.size() == 2);
  CHECK(k.now().valid_at(k.actors.now()));
}

} // namespace
} // namespace troupe::renewal
