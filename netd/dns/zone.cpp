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

bool is_made_up(const member& m) { return dashed_address(m.label) == m.address; }

/// Those that `below` names: nothing, _PROTOCOL or _PORT._PROTOCOL.
std::span<const named_port> ports_named(const std::vector<named_port>& all,
                                        std::span<const std::string> below) {
  if (below.empty())
    return all;
  if (below.size() > 2)
    return {};
  auto some = std::ranges::equal_range(all, below.back(), {}, &named_port::protocol);
  if (below.size() == 2)
    some = std::ranges::equal_range(some, below.front(), {}, &named_port::label);
  return {some.begin(), some.end()};
}

void sort_unique(std::vector<record>& all) {
  std::sort(all.begin(), all.end(), [](const record& a, const record& b) {
    return a.data != b.data ? a.data < b.data : a.owner < b.owner;
  });
  all.erase(std::unique(all.begin(), all.end()), all.end());
}

} // namespace

/// Is shown what the name has until it is full, and keeps what was asked for.
class zone::collector {
public:
  collector(const question& asked, std::uint32_t ttl, std::size_t limit, std::size_t turn)
      : asked_(asked), ttl_(ttl), limit_(limit), turn_(turn) {}

  bool full() const { return bytes_ > limit_; }
  bool wants(record_type type) const { return asked_.type == type; }
  /// Whether more endpoints can add to the answer.
  bool wants_servers() const {
    using type = record_type;
    auto t = asked_.type;
    return !full()
           && (!found_.exists || t == type::a || t == type::aaaa || t == type::srv
               || t == type::any);
  }
  /// Where to begin among so many; not 0.
  std::size_t first_of(std::size_t count) const { return turn_ % count; }

  void exists() { found_.exists = true; }
  void add(record_type type, const std::string& data) {
    exists();
    if (asked_.type != type && asked_.type != record_type::any)
      return;
    constexpr std::size_t head = 12;   // bytes of a record before its data, at least
    constexpr std::size_t pointer = 2; // to which a name in the data may be compressed
    const bool whole =
      type == record_type::srv || type == record_type::a || type == record_type::aaaa;
    bytes_ += head + (whole ? data.size() : pointer);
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
  /// name, and `ports` are those that it names; `target()` makes the name of the address.
  template <class F>
  void add_server(labels below, std::span<const named_port> ports, const std::string& address,
                  F target) {
    auto add_port = [&](std::uint16_t number) {
      constexpr std::uint16_t priority = 0;
      constexpr std::uint16_t weight = 100;
      auto host = target();
      add(record_type::srv, packed(priority) + packed(weight) + packed(number) + packed(host));
      found_.additional.push_back({std::move(host), address_type(address), ttl_, address});
    };
    if (below.empty())
      add_address(address);
    if (below.empty() || !ports.empty())
      exists();
    if (asked_.type != record_type::srv || below.size() == 1)
      return;
    if (below.empty() && ports.empty())
      add_port(0); // members of a StatefulSet find each other so
    for (auto p = ports.begin(); p != ports.end() && !full(); ++p)
      add_port(p->number);
  }

  finding take() {
    found_.truncated = full();
    if (full())
      found_.additional.clear();
    sort_unique(found_.records); // an endpoint may stand in two slices for a while
    sort_unique(found_.additional);
    return std::move(found_);
  }

private:
  const question& asked_;
  std::uint32_t ttl_;
  std::size_t limit_;
  std::size_t turn_;
  std::size_t bytes_ = 0; // that the records take at least
  finding found_;
};

zone::zone(zone_options with)
    : with_(std::move(with))
    , authority_(start_of_authority(with_))
    , itself_{.addresses = {packed_address(with_.address)},
              .ports = {{"_dns-tcp", "_tcp", 53}, {"_dns", "_udp", 53}},
              .alias = {}} {}

void zone::apply(changes<service> news) {
  if (news.whole) {
    services_.clear();
    services_at_.clear();
    services_known_ = true;
  }
  auto put = [this](const object_key& key, service now) {
    for (const auto& address : now.addresses)
      if (!now.borrowed)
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
  const auto& all = old.mapped().members;
  for (std::size_t i = 0; i < all.size(); ++i)
    members_at_.erase({all[i].address, is_made_up(all[i]), key, i});
}

void zone::apply(changes<slice> news) {
  if (news.whole) {
    slices_.clear();
    slices_of_.clear();
    members_at_.clear();
    slices_known_ = true;
  }
  for (auto& [key, now] : news.objects) {
    forget_slice(key);
    if (!now)
      continue;
    slices_of_.emplace(object_key{key.ns, now->of}, key.object);
    const auto& all = now->members;
    for (std::size_t i = 0; i < all.size(); ++i)
      members_at_.emplace(all[i].address, is_made_up(all[i]), key, i);
    slices_.emplace(key, std::move(*now));
  }
}

name zone::name_of(const object_key& key, const std::string& host) const {
  auto out = joined({key.object, key.ns, "svc"}, with_.domain);
  return host.empty() ? out : joined({host}, out);
}

void zone::find_of_members(const object_key& key, labels below, collector& out) const {
  std::vector<const std::string*> names;
  each_with(slices_of_, key, [&](const std::string& one) { names.push_back(&one); });
  auto by_name = below.size() == 1 && !below[0].starts_with('_');
  auto rest = by_name ? labels{} : below;
  for (std::size_t n = 0; n < names.size() && out.wants_servers(); ++n) {
    const auto& s = slices_.at({key.ns, *names[(out.first_of(names.size()) + n) % names.size()]});
    std::span<const member> members = s.members;
    if (by_name)
      members = std::ranges::equal_range(members, below[0], {}, &member::label);
    auto ports = ports_named(s.ports, rest);
    if (!rest.empty() && (ports.empty() || !out.wants(record_type::srv) || rest.size() == 1))
      members = members.first(std::min<std::size_t>(members.size(), 1)); // tells whether it exists
    for (std::size_t i = 0; i < members.size() && out.wants_servers(); ++i) {
      const auto& m = members[(out.first_of(members.size()) + i) % members.size()];
      out.add_server(rest, ports, m.address, [&] { return name_of(key, m.label); });
    }
  }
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
      out.add_server(below, ports_named(s.ports, below), address, [&] { return name_of(key); });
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
  auto chosen = false;
  each_with(services_at_, address, [&](const object_key& key) {
    chosen = true;
    out.add(record_type::ptr, packed(name_of(key)));
  });
  if (!out.wants(record_type::ptr) && !out.wants(record_type::any))
    return;
  for (auto at = members_at_.lower_bound({address, false, {}, 0});
       at != members_at_.end() && !out.full(); ++at) {
    const auto& [its, made_up, key, place] = *at;
    if (its != address || (made_up && chosen))
      break;
    const auto& s = slices_.at(key);
    if (object_key of{key.ns, s.of}; services_.contains(of)) {
      chosen = chosen || !made_up;
      out.add(record_type::ptr, packed(name_of(of, s.members[place].label)));
    }
  }
}

std::optional<finding> zone::find(const question& asked, std::size_t limit,
                                  std::size_t turn) const {
  auto about = lowered(asked.about);
  collector out{asked, with_.ttl, limit, turn};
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
