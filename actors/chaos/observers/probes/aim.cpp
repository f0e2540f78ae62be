#include "actors/chaos/observers/probes/aim.hpp"

#include "actors/chaos/observers/objects/rest.hpp"

#include <algorithm>

namespace troupe::chaos::probes {

using objects::kind;

result<expected> read_expected(std::string_view text) {
  for (auto k : {kind::deployment, kind::stateful_set, kind::daemon_set, kind::replica_set,
                 kind::pod, kind::service})
    if (const auto start = std::string{objects::row_of(k).singular()} + '/';
        text.starts_with(start))
      return expected{k, std::string{text.substr(start.size())}};
  return failure{reason::bad_request, "`" + std::string{text} + "` is nothing that can be ready"};
}

result<const objects::seen*> find(const objects::store& all, const std::string& ns,
                                  const expected& what) {
  if (const auto* found = all.find(what.kind, ns, what.name))
    return found;
  constexpr std::size_t most_named = 5;
  const auto others = all.in(what.kind, ns);
  std::string names;
  for (std::size_t i = 0; i < std::min(others.size(), most_named); ++i)
    names += (i == 0 ? ", only " : ", ") + others[i]->meta.name;
  return failure{reason::not_found, "the namespace " + ns + " has no "
                                      + std::string{objects::row_of(what.kind).singular()} + '/'
                                      + what.name + names
                                      + (others.size() > most_named ? " and more" : "")};
}

aim aim_of(std::string_view url) {
  constexpr std::string_view of_service = "service/";
  const bool is_service = url.starts_with(of_service);
  if (const auto scheme = url.find("://"); is_service || scheme != url.npos)
    url.remove_prefix(is_service ? of_service.size() : scheme + 3);
  const auto place = url.substr(0, url.find_first_of("/?"));
  const auto colon = place.ends_with(']') ? url.npos : place.rfind(':');
  aim out{.port = std::string{colon == url.npos ? "" : place.substr(colon + 1)},
          .path = std::string{url.substr(place.size())}};
  (is_service ? out.service : out.host) = place.substr(0, colon);
  if (!out.path.starts_with('/'))
    out.path.insert(0, "/");
  return out;
}

result<std::int64_t> node_port_of(const objects::store& all, const std::string& ns, const aim& at) {
  OR_RETURN(const auto* service, find(all, ns, {kind::service, at.service}));
  for (const auto& p : service->service().ports) {
    if (p.protocol != "TCP"
        || (!at.port.empty() && at.port != p.name && at.port != std::to_string(p.port)))
      continue;
    if (p.node_port != 0)
      return p.node_port;
    return failure{reason::bad_request,
                   service->title()
                     + " has no node port; give it `type: NodePort`, or probe a URL instead"};
  }
  return failure{reason::bad_request,
                 service->title() + " has no TCP port" + (at.port.empty() ? "" : " " + at.port)};
}

std::vector<std::string> entrances(const objects::store& all, const std::string& ns, const aim& at,
                                   const std::set<std::string>& down) {
  std::optional<std::set<std::string>> hosts; // none: every node passes requests on
  if (const auto* service = all.find(kind::service, ns, at.service);
      service != nullptr && service->service().local) {
    hosts.emplace();
    for (const auto* slice : all.in(kind::endpoint_slice, ns))
      for (const auto& e : slice->endpoints())
        if (e.ready && slice->label("kubernetes.io/service-name") == at.service)
          hosts->insert(e.node);
  }
  std::vector<std::string> good;
  std::vector<std::string> others;
  for (const auto& [key, o] : all.of(kind::node)) {
    const auto& name = o->meta.name;
    const bool is_good =
      o->node().ready && !down.contains(name) && (!hosts || hosts->contains(name));
    if (!o->node().address.empty())
      (is_good ? good : others).push_back(o->node().address);
  }
  return good.empty() ? others : good;
}

} // namespace troupe::chaos::probes
