#include "netd/dns/orders.hpp"

#include "config/base/invariant.hpp"

#include <cstring>

namespace troupe::dns {
namespace {

/// Writes or reads, so that each type names its members once.
struct packing {
  bool reads = false;
  std::string out{};
  std::string_view in{};

  void bytes(void* at, std::size_t size) {
    if (!reads) {
      out.append(static_cast<const char*>(at), size);
      return;
    }
    invariant(size <= in.size(), "an order to the DNS server is whole");
    std::memcpy(at, in.data(), size);
    in.remove_prefix(size);
  }
  template <class... T> void operator()(T&... all) { (one(all), ...); }
  template <class T> void length_of(T& many) {
    auto size = many.size();
    one(size);
    many.resize(size);
  }

  template <class T>
  requires std::is_arithmetic_v<T>
  void one(T& x) { bytes(&x, sizeof x); }
  void one(std::string& x) {
    length_of(x);
    bytes(x.data(), x.size());
  }
  template <class T> void one(std::vector<T>& x) {
    length_of(x);
    for (auto& element : x)
      one(element);
  }
  template <class T> void one(std::optional<T>& x) {
    bool is_there = x.has_value();
    one(is_there);
    if (is_there)
      one(x ? *x : x.emplace());
  }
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
  std::uint64_t length = 0;
  auto kind = what.index();
  to(length, kind);
  std::visit(to, what);
  length = to.out.size() - sizeof length;
  std::memcpy(to.out.data(), &length, sizeof length);
  return std::move(to.out);
}

order unpacked(std::string_view bytes) {
  packing from{.reads = true, .in = bytes};
  std::size_t kind = 0;
  from(kind);
  const order kinds[] = {commission{}, changes<service>{}, changes<slice>{}, forwarding{}};
  invariant(kind < std::size(kinds), "an order to the DNS server is of a known kind");
  auto out = kinds[kind];
  std::visit(from, out);
  return out;
}

} // namespace troupe::dns
