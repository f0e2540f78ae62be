#include "netd/dns/orders.hpp"

#include "netd/apart/packing.hpp"

namespace troupe::dns {
namespace {

struct packing : apart::packing<packing> {
  using apart::packing<packing>::one;
  template <class T> void one(std::pair<object_key, T>& x) {
    (*this)(x.first.ns, x.first.object, x.second);
  }
  template <class T> void one(changes<T>& x) { (*this)(x.objects, x.whole); }
  // Bindings: a new member does not compile until it is named here.
  void one(service& x) {
    auto& [addresses, ports, alias, borrowed] = x;
    (*this)(addresses, ports, alias, borrowed);
  }
  void one(slice& x) {
    auto& [of, ports, members] = x;
    (*this)(of, ports, members);
  }
  void one(named_port& x) { (*this)(x.label, x.protocol, x.number); }
  void one(member& x) { (*this)(x.label, x.address); }
  void one(upstream& x) { (*this)(x.address, x.port); }
  void one(forwarding& x) { (*this)(x.domain, x.to); }
  void one(commission& x) {
    auto& [address, port, pods, own, others] = x.options;
    (*this)(address, port, pods, own.domain, own.address, own.ttl, others.bytes, others.longest,
            x.meeting);
  }
};

} // namespace

std::string packed(order what) {
  packing to;
  auto kind = what.index();
  to(kind);
  std::visit(to, what);
  return apart::framed(std::move(to.out));
}

order unpacked(std::string_view bytes) {
  packing from{{.reads = true, .in = bytes}};
  std::size_t kind = 0;
  from(kind);
  const order kinds[] = {commission{}, changes<service>{}, changes<slice>{}, forwarding{}};
  invariant(kind < std::size(kinds), "an order to the DNS server is of a known kind");
  auto out = kinds[kind];
  std::visit(from, out);
  return out;
}

} // namespace troupe::dns
