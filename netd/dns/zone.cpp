#include "netd/dns/zone.hpp"

#include <algorithm>

namespace troupe::dns {
namespace {

name joined(name first, const name& rest) {
  first.insert(first.end(), rest.begin(), rest.end());
  return first;
}

record start_of_authority(const zone_options& of) {
  auto data = packed(joined({"ns", "dns"}, of.domain)) + packed(joined({"hostmaster"}, of.domain));
  // Serial, refresh, retry and expiry are for secondary servers, of which there are none.
  for (std::uint32_t number : {1U, 7200U, 1800U, 86400U, of.ttl})
    data += packed(static_cast<std::uint16_t>(number >> 16U))
            + packed(static_cast<std::uint16_t>(number));
  return {of.domain, record_type::soa, of.ttl, std::move(data)};
}

/// Of 1.0.96.10.in-addr.arpa and its like in ip6.arpa; empty for any other name.
std::string reversed_address(const name& n) {
  constexpr std::size_t nibbles = 32;
  if (n.size() == 6 && n[4] == "in-addr" && n[5] == "arpa")
    return packed_address(n[3] + '.' + n[2] + '.' + n[1] + '.' + n[0]);
  if (n.size() != nibbles + 2 || !is_within(n, {"ip6", "arpa"}))
    return {};
  std::string text;
  for (auto i = nibbles; i-- > 0;)
    text += n[i] + (i % 4 == 0 && i > 0 ? ":" : "");
  return packed_address(text);
}

std::string dashed_address(std::string label) {
  auto is_ipv4 = std::ranges::count(label, '-') == 3 && label.find("--") == std::string::npos;
  std::ranges::replace(label, '-', is_ipv4 ? '.' : ':');
  return packed_address(label);
}

/// web.default.svc.cluster.local.lan: what a client makes of a full name and the machine's search
/// path, before it tries the name itself. Only below .local can that be nobody's real name.
bool is_searched_in_vain(const name& asked, const name& domain) {
  return domain.back() == "local" && !std::ranges::search(asked, joined({"svc"}, domain)).empty();
}

record_type address_type(const std::string& address) {
  return address.size() == 4 ? record_type::a : record_type::aaaa;
}

/// Calls `visit` with the second half of each pair that begins with `first`.
template <class A, class B, class F>
void each_with(const std::set<std::pair<A, B>>& pairs, const A& first, F visit) {
  for (auto at = pairs.lower_bound({first, B{}}); at != pairs.end() && at->first == first; ++at)
    visit(at->second);
}

void sort_unique(std::vector<record>& all) {
  std::sort(all.begin(), all.end(), [](const record& a, const record& b) {
    return a.data != b.data ? a.data < b.data : a.owner < b.owner;
  });
  all.erase(std::unique(all.begin(), all.end()), all.end());
}

} // namespace

/// Is shown all that the name has, and keeps what was asked for.
class zone::collector {
public:
  collector(const question& asked, std::uint32_t ttl) : asked_(asked), ttl_(ttl) {}

  void exists() { found_.exists = true; }
  void add(record_type type, const std::string& data) {
    exists();
    if (asked_.type == type || asked_.type == record_type::any)
      found_.records.push_back({asked_.about, type, ttl_, data});
  }
  void add_address(const std::string& address) {
    if (!address.empty())
      add(address_type(address), address);
  }
  void add_alias(const name& target) {
    exists();
    found_.records.push_back({asked_.about, record_type::cname, ttl_, packed(target)});
    if (asked_.type != record_type::cname && asked_.type != record_type::any)
      found_.alias = target;
  }

  /// A Service's address or one of its endpoints. `below` is what stands before the Service's
  /// name: nothing, _PROTOCOL or _PORT._PROTOCOL; `target()` makes the name of the address.
  template <class F>
  void add_server(labels below, const std::vector<named_port>& ports, const std::string& address,
                  F target) {
    auto add_port = [&](std::uint16_t number) {
      constexpr std::uint16_t priority = 0;
      constexpr std::uint16_t weight = 100;
      exists();
      if (asked_.type != record_type::srv)
        return;
      auto host = target();
      add(record_type::srv, packed(priority) + packed(weight) + packed(number) + packed(host));
      found_.additional.push_back({std::move(host), address_type(address), ttl_, address});
    };
    if (below.empty())
      add_address(address);
    if (below.empty() && ports.empty())
      add_port(0); // members of a StatefulSet find each other so
    for (const auto& p : ports)
      if (below.empty() || (below.size() == 2 && below[0] == p.label && below[1] == p.protocol))
        add_port(p.number);
      else if (below.size() == 1 && below[0] == p.protocol)
        exists();
  }

  finding take() {
    sort_unique(found_.records); // an endpoint may stand in two slices for a while
    sort_unique(found_.additional);
    return std::move(found_);
  }

private:
  const question& asked_;
  std::uint32_t ttl_;
  finding found_;
};

zone::zone(zone_options with)
    : with_(std::move(with))
    , authority_(start_of_authority(with_))
    , itself_{.addresses = {packed_address(with_.address)},
              .ports = {{"_dns", "_udp", 53}, {"_dns-tcp", "_tcp", 53}},
              .alias = {}} {}

void zone::apply(changes<service> news) {
  if (news.whole) {
    services_.clear();
    services_at_.clear();
    services_known_ = true;
  }
  auto put = [this](const object_key& key, service now) {
    for (const auto& address : now.addresses)
      services_at_.emplace(address, key);
    services_.emplace(key, std::move(now));
  };
  for (auto& [key, now] : news.objects) {
    if (auto old = services_.extract(key))
      for (const auto& address : old.mapped().addresses)
        services_at_.erase({address, key});
    if (now)
      put(key, std::move(*now));
  }
  // Configurations of proxies name their resolver so.
  if (object_key usual{"kube-system", "kube-dns"}; !services_.contains(usual))
    put(usual, itself_);
}

void zone::forget_slice(const object_key& key) {
  auto old = slices_.extract(key);
  if (!old)
    return;
  slices_of_.erase({{key.ns, old.mapped().of}, key.object});
  for (const auto& m : old.mapped().members)
    slices_at_.erase({m.address, key});
}

void zone::apply(changes<slice> news) {
  if (news.whole) {
    slices_.clear();
    slices_of_.clear();
    slices_at_.clear();
    slices_known_ = true;
  }
  for (auto& [key, now] : news.objects) {
    forget_slice(key);
    if (!now)
      continue;
    slices_of_.emplace(object_key{key.ns, now->of}, key.object);
    for (const auto& m : now->members)
      slices_at_.emplace(m.address, key);
    slices_.emplace(key, std::move(*now));
  }
}

name zone::name_of(const object_key& key, const std::string& host) const {
  auto out = joined({key.object, key.ns, "svc"}, with_.domain);
  return host.empty() ? out : joined({host}, out);
}

void zone::find_of_members(const object_key& key, labels below, collector& out) const {
  each_with(slices_of_, key, [&](const std::string& slice_name) {
    const auto& s = slices_.at({key.ns, slice_name});
    for (const auto& m : s.members) {
      auto by_its_name = below.size() == 1 && below[0] == m.label;
      out.add_server(by_its_name ? labels{} : below, s.ports, m.address,
                     [&] { return name_of(key, m.label); });
    }
  });
}

void zone::find_of_service(const object_key& key, labels below, collector& out) const {
  auto known = services_.find(key);
  if (known == services_.end())
    return;
  const auto& s = known->second;
  if (s.alias) {
    if (below.empty())
      out.add_alias(*s.alias);
  } else if (s.addresses.empty() || (below.size() == 1 && !below[0].starts_with('_'))) {
    find_of_members(key, below, out);
  } else {
    for (const auto& address : s.addresses)
      out.add_server(below, s.ports, address, [&] { return name_of(key); });
  }
}

void zone::find_own(labels below, collector& out) const {
  auto n = below.size();
  if (n == 0) {
    out.add(record_type::soa, authority_.data);
    return out.add(record_type::ns, packed(joined({"ns", "dns"}, with_.domain)));
  }
  const auto& branch = below.back();
  if (branch == "svc" && n >= 3) {
    find_of_service({below[n - 2], below[n - 3]}, below.first(n - 3), out);
  } else if (branch == "svc" && n == 2) {
    auto first = services_.lower_bound({below[0], {}});
    if (first != services_.end() && first->first.ns == below[0])
      out.exists();
  } else if (branch == "pod" && n == 3) {
    out.add_address(dashed_address(below[0]));
  } else if (branch == "dns" && n == 2 && below[0] == "ns") {
    out.add_address(itself_.addresses.front());
  } else if (branch == "dns-version" && n == 1) {
    out.add(record_type::txt, '\5' + std::string{"1.1.0"});
  } else if (branch == "svc" || (branch == "pod" && n < 3)) {
    out.exists();
  }
}

/// Programs take the first name of an address for its own: where a pod has a hostname below some
/// Service, the names that other Services make of its address are left out.
void zone::find_reverse(const std::string& address, collector& out) const {
  std::vector<name> chosen;
  std::vector<name> made_up;
  each_with(services_at_, address, [&](const object_key& key) { chosen.push_back(name_of(key)); });
  each_with(slices_at_, address, [&](const object_key& key) {
    const auto& s = slices_.at(key);
    object_key of{key.ns, s.of};
    for (const auto& m : s.members)
      if (m.address == address && services_.contains(of))
        (dashed_address(m.label) == address ? made_up : chosen).push_back(name_of(of, m.label));
  });
  for (const auto& one : chosen.empty() ? made_up : chosen)
    out.add(record_type::ptr, packed(one));
}

std::optional<finding> zone::find(const question& asked) const {
  auto about = lowered(asked.about);
  collector out{asked, with_.ttl};
  if (is_within(about, with_.domain)) {
    find_own(labels{about}.first(about.size() - with_.domain.size()), out);
    return out.take();
  }
  if (is_searched_in_vain(about, with_.domain))
    return finding{};
  auto address = reversed_address(about);
  if (address.empty())
    return std::nullopt;
  find_reverse(address, out);
  auto found = out.take();
  return found.records.empty() ? std::nullopt : std::optional{std::move(found)};
}

} // namespace troupe::dns
