// A master's files under any settings and clock, and who gets a certificate by a plea.
#include "actors/main/certificates/disk.hpp"
#include "actors/main/certificates/judge.hpp"
#include "actors/main/certificates/master_files.hpp"
#include "actors/main/certificates/plea.hpp"
#include "config/kubeconfig/kubeconfig.hpp"
#include "config/pki/adoption.hpp"
#include "config/pki/files.hpp"
#include "config/pki/prolong.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <random>

namespace troupe::renewal {
namespace {

constexpr duration day = 24h;
constexpr instant founding = instant{} + day * 20500;

struct founded {
  settings::master with;
  pki::shared_secrets shared = pki::make_shared_secrets(founding).value();

  founded() {
    with.data_dir = (std::filesystem::temp_directory_path() / "troupe-certs-XXXXXX").string();
    REQUIRE(mkdtemp(with.data_dir.data()) != nullptr);
    with.name = "m";
    with.advertise_address = "192.0.2.1";
    REQUIRE(write_master(with, shared, {}, founding));
  }
  ~founded() { std::filesystem::remove_all(with.data_dir); }

  /// The reasons of the findings.
  std::string repair(instant now, occasion why = occasion::routine) const {
    auto state = repair_master(with, why, now);
    REQUIRE_MESSAGE(state, state.error().message);
    std::string out;
    for (const auto& one : state->found)
      out += (out.empty() ? "" : " ") + one.reason;
    return out;
  }
  pki::certificate cert(const char* name) const {
    return pki::load_credential(keys_dir(with), name)->cert;
  }
  std::string file() const { return with.data_dir + "/kubeconfig"; }
  kubeconfig::access admin() const { return kubeconfig::load(file()).value(); }
};

TEST_CASE("certificates: names are spelled as a certificate gives them back, or refused") {
  const std::vector<std::pair<std::string, std::string>> rows{{"API.Example", "api.example"},
                                                              {"*.example", "*.example"},
                                                              {"2001:DB8:0::1", "2001:db8::1"},
                                                              {"192.0.2.7", "192.0.2.7"},
                                                              {"", ""},
                                                              {"a b", ""},
                                                              {"a,IP:10.0.0.1", ""},
                                                              {"a:6443", ""},
                                                              {"https://a", ""},
                                                              {"a..b", ""},
                                                              {"a.*.b", ""},
                                                              {"192.0.2.256", ""}};
  for (const auto& row : rows) {
    CAPTURE(row.first);
    pki::subject got;
    REQUIRE(add_name(got, row.first) == !row.second.empty());
    if (!row.second.empty())
      CHECK((got.ips.empty() ? got.dns : got.ips) == std::vector{row.second});
  }
}

TEST_CASE("certificates: under any clocks and settings, what was good at the true time stays so") {
  for (unsigned seed = 0; seed < 6; ++seed) {
    CAPTURE(seed);
    std::mt19937 random{seed};
    founded m;
    auto days = [&](unsigned most) { return day * static_cast<int>(random() % most); };
    auto truth = founding;
    for (int round = 0; round < 8; ++round) {
      truth += days(400);
      m.repair(truth);
      const auto had = m.cert(api_name).about();
      const auto clock = random() % 4 == 0 ? instant{} : truth + days(6000) - day * 2000;
      m.with.advertise_address = "192.0.2." + std::to_string(random() % 250 + 1);
      m.with.cert_sans = {"N" + std::to_string(random() % 5) + ".example", "2001:DB8::0:1"};
      m.repair(clock);
      CHECK(m.repair(clock).find("Renewed") == std::string::npos);
      const auto admin = pki::certificate::from_pem(m.admin().certificate_pem).value();
      for (const auto& one : {m.cert(api_name), m.cert(peer_name), m.cert(proxy_name), admin}) {
        CHECK(one.valid_at(truth));
        CHECK((one.valid_at(clock) || !m.shared.ca.cert().valid_at(clock)));
      }
      CHECK(flaw_of(m.cert(api_name), had, instant::max(), truth).empty());
      m.repair(truth);
      CHECK(flaw_of(m.cert(api_name), wanted_of(api_name, m.with), instant::max(), truth).empty());
    }
  }
}

TEST_CASE("certificates: the kubeconfig's server follows the settings, and no edit is lost") {
  founded m;
  CHECK(m.repair(founding).empty());
  m.with.virtual_ip = "192.0.2.9";
  CHECK(m.repair(founding) == "CertificateRenewed KubeconfigRenewed");
  CHECK(m.admin().server == "https://192.0.2.9:6443");
  CHECK_FALSE(std::filesystem::exists(m.file() + ".1"));

  auto own = m.admin();
  own.server = "https://tunnel.example";
  own.ns = "shop";
  REQUIRE(kubeconfig::save(own, m.file()));
  CHECK(m.repair(founding).empty());
  m.repair(founding + day * 400);
  CHECK(m.admin().server == own.server);
  CHECK(m.admin().certificate_pem != own.certificate_pem);

  const auto edited = pki::read_file(m.file()).value();
  m.with.public_endpoint = "api.example:443";
  m.repair(founding + day * 400);
  CHECK(m.admin().server == "https://api.example:443");
  CHECK(m.admin().ns == "shop");
  CHECK(pki::read_file(m.file() + ".1").value() == edited);

  REQUIRE(pki::write_file(m.file(), "half an edit", pki::secrecy::secret));
  CHECK(m.repair(founding + day * 400).empty());
  CHECK(m.repair(founding + day * 400, occasion::start) == "KubeconfigRenewed");
  CHECK(pki::read_file(m.file() + ".2").value() == "half an edit");
}

TEST_CASE("certificates: a damaged one is left as it is, and another is written beside it") {
  founded m;
  const auto file = keys_dir(m.with) + "/peer.crt";
  REQUIRE(pki::write_file(file, "damaged", pki::secrecy::open));
  CHECK(m.repair(founding) == "CertificateRenewed");
  CHECK(m.cert(peer_name).who() == pki::master_subject("m").who);
  CHECK(pki::read_file(file).value() == "damaged");
}

TEST_CASE("certificates: a CA is named a year before its end, and is succeeded only by itself") {
  founded m;
  const auto& ca = m.shared.ca;
  auto reason_at = [&](instant now) {
    return judge_authority("ca.crt", ca.cert(), now).value_or(checkup::finding{}).reason;
  };
  CHECK(reason_at(instant{}) == "ClockBeforeCA");
  CHECK(reason_at(founding + day * 3280).empty());
  CHECK(reason_at(founding + day * 3290) == "CAEndsSoon");
  CHECK(reason_at(founding + day * 3651) == "CAExpired");
  const auto next = pki::prolong(ca, founding + day * 3700).value();
  CHECK(next.valid_at(founding));
  CHECK(next.valid_at(founding + day * 7000));
  CHECK(succeeds(next, ca.cert()));
  CHECK_FALSE(succeeds(ca.cert(), next));
  CHECK_FALSE(succeeds(next, next));
  CHECK_FALSE(succeeds(pki::authority::generate("kubernetes", founding, day * 9000)->cert(), next));
}

TEST_CASE("plea: only the holder of a node's last certificate gets the next") {
  const auto ca = pki::authority::generate("kubernetes", founding).value();
  const auto other = pki::authority::generate("kubernetes", founding).value();
  auto about = pki::node_subject("n");
  about.ips = {"192.0.2.1"};
  const auto own = ca.issue(about, founding).value();
  const standing usual{founding + day,
                       {{"192.0.2.1", "a"}, {"192.0.2.2", "b"}, {"192.0.2.3", "n"}}};
  auto answer = [&](const pki::credential& shown, pki::subject asks, const standing& known) {
    auto request = pki::signing_request::make(pki::key::generate().value(), asks).value();
    auto read = read_plea(write_plea(shown, request.to_pem()).value(), ca.cert());
    auto granted = read ? grant(*read, known) : result<pki::subject>{read.error()};
    return granted ? (*granted == asks ? "granted" : "something else") : granted.error().message;
  };
  auto says = [](const std::string& text, const char* part) {
    return text.find(part) != std::string::npos;
  };
  auto at = [&](const char* address) {
    auto out = about;
    out.ips = {address};
    return out;
  };
  CHECK(answer(own, about, usual) == "granted");
  CHECK(answer(own, at("192.0.2.3"), usual) == "granted");
  CHECK(answer(own, at("192.0.2.4"), usual) == "granted");
  CHECK(says(answer(own, at("192.0.2.2"), usual), "not its address"));
  CHECK(says(answer(own, pki::node_subject("x"), usual), "the request is for"));
  CHECK(says(answer(own, about, {}), "no Node"));
  CHECK(says(answer(own, about, {founding + day * 366, {}}), "in use after"));
  CHECK(says(answer({own.cert, pki::key::generate().value()}, about, usual), "not signed"));
  CHECK(says(answer(other.issue(about, founding).value(), about, usual), "not one that"));
  for (const auto& wrong : {pki::admin_subject(), pki::master_subject("n"), {.who = about.who}})
    CHECK(says(answer(ca.issue(wrong, founding).value(), about, usual), "not one that"));
}

TEST_CASE("plea: the last sign of life is the latest of creation, heartbeat and Lease") {
  const auto* node = R"({"metadata":{"creationTimestamp":"1970-01-02T00:00:00Z"},"status":{
    "conditions":[{"type":"Ready","lastHeartbeatTime":"1970-01-03T00:00:00Z"},
                  {"type":"Other","lastHeartbeatTime":"1970-01-09T00:00:00Z"}]}})";
  CHECK(last_heard_of(node, "") == instant{} + day * 2);
  CHECK(last_heard_of(node, R"({"spec":{"renewTime":"1970-01-04T00:00:00.000000Z"}})")
        == instant{} + day * 3);
}

} // namespace
} // namespace troupe::renewal
