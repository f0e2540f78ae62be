// A node's plea for a certificate: nothing but what its key has signed is taken.
#include "actors/main/certificates/plea.hpp"
#include "tests/fuzz/surfaces.hpp"

namespace troupe::fuzz {

void run_pleas(std::string_view bytes) {
  static const auto ca = pki::authority::generate("kubernetes", instant{}).value();
  static const auto own = ca.issue(pki::node_subject("n"), instant{}).value();
  static const auto request = pki::signing_request::make(own.secret, own.cert.about()).value();
  static const auto good = renewal::write_plea(own, request.to_pem()).value();
  expect(!renewal::read_plea(bytes, ca.cert()), "a plea that nobody signed is refused");
  // The good one with a few of its characters replaced: place (two bytes), character.
  auto bent = good;
  for (; bytes.size() >= 3; bytes.remove_prefix(3))
    bent[(static_cast<unsigned char>(bytes[0]) << 8U | static_cast<unsigned char>(bytes[1]))
         % bent.size()] = bytes[2];
  const auto read = renewal::read_plea(bent, ca.cert());
  expect(read || bent != good, "the good plea is taken");
  expect(!read || (read->node == "n" && read->asks.to_pem() == request.to_pem()),
         "a bent plea asks for nothing else");
}

} // namespace troupe::fuzz
