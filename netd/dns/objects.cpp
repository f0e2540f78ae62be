#include "netd/dns/objects.hpp"

#include "config/api/views/reader.hpp"

#include <algorithm>
#include <tuple>

namespace troupe::dns {
namespace {

std::vector<named_port> ports_in(views::reader list) {
  std::vector<named_port> out;
  list.each([&](views::reader p) {
    auto labels = lowered({"_" + p["name"].text(), "_" + p["protocol"].text("TCP")});
    out.push_back({labels[0], labels[1], static_cast<std::uint16_t>(p["port"].number())});
  });
  std::ranges::sort(out, {}, [](const named_port& p) { return std::tie(p.protocol, p.label); });
  return out;
}

std::optional<service> read_service(views::reader root) {
  auto spec = root["spec"];
  auto external = spec["type"].view() == "ExternalName";
  auto target = spec[external ? "externalName" : "clusterIP"].text();
  service out{.addresses = {}, .ports = ports_in(spec["ports"]), .alias = {}};
  // People write addresses into externalName too, and CoreDNS answers with them.
  if (auto address = packed_address(target); !address.empty()) {
    out.addresses.push_back(std::move(address));
    out.borrowed = external;
    if (const auto all = spec["clusterIPs"].texts(); !external && all.size() > 1)
      if (auto second = packed_address(all[1]); !second.empty())
        out.addresses.push_back(std::move(second));
  } else if (external) {
    out.alias = parse_name(target);
    if (!out.alias)
      return std::nullopt;
  }
  return out;
}

std::optional<slice> read_slice(views::reader root) {
  slice out{.of = root["metadata"]["labels"]["kubernetes.io/service-name"].text(),
            .ports = ports_in(root["ports"]),
            .members = {}};
  root["endpoints"].each([&](views::reader e) {
    constexpr std::size_t longest_label = 63;
    if (!e["conditions"]["ready"].flag(true) || e["hostname"].view().size() > longest_label)
      return;
    for (auto& text : e["addresses"].texts()) {
      auto address = packed_address(text);
      std::ranges::replace(text, address.size() == 4 ? '.' : ':', '-');
      if (!address.empty())
        out.members.push_back({e["hostname"].text(text), std::move(address)});
    }
  });
  if (out.of.empty() || out.members.empty())
    return std::nullopt;
  std::ranges::sort(out.members, {}, &member::label);
  return out;
}

template <class T>
changes<T> changes_in(const std::vector<api::event>& events, bool whole,
                      std::optional<T> (*read)(views::reader)) {
  using kind = api::event::kind;
  changes<T> out{.objects = {}, .whole = whole};
  for (const auto& e : events) {
    if (!e.of || e.what == kind::bookmark || e.what == kind::error)
      continue;
    auto root = views::reader::of(*e.of);
    out.objects.emplace_back(object_key{e.of->meta.ns, e.of->meta.name},
                             root && e.what != kind::deleted ? read(*root) : std::nullopt);
  }
  return out;
}

} // namespace

changes<service> services_in(const std::vector<api::event>& events, bool whole) {
  return changes_in(events, whole, read_service);
}

changes<slice> slices_in(const std::vector<api::event>& events, bool whole) {
  return changes_in(events, whole, read_slice);
}

} // namespace troupe::dns
