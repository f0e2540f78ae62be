// DNS packets, as a pod's query and as another server's answer.
#include "netd/dns/resolver.hpp"
#include "tests/fuzz/surfaces.hpp"

namespace troupe::fuzz {

void run_dns(std::string_view bytes) {
  dns::resolver r{{.address = "10.96.0.10"}, {}};
  r.names.apply(dns::changes<dns::service>{.whole = true});
  r.names.apply(dns::changes<dns::slice>{.whole = true});
  auto check = [&r](const dns::lookup& l) {
    auto reply = dns::encode(l.reply, l.limit);
    expect(reply.size() <= l.limit, "a reply is no larger than its client takes");
    auto read = dns::decode(reply);
    expect(read && read->questions == l.reply.questions, "a reply repeats the question");
    expect(!r.begin(reply, dns::transport::udp, 0s), "a reply gets no reply");
  };
  if (auto l = r.begin(bytes, dns::transport::udp, 0s))
    check(*l);
  if (auto theirs = dns::decode(bytes)) {
    r.remembered.put("key", *theirs, 0s);
    dns::lookup l;
    l.reply.is_response = true;
    l.complete(r.remembered.get("key", 0s).value_or(*theirs));
    check(l);
  }
}

} // namespace troupe::fuzz
