#include "actors/kubelet/pod/services.hpp"

#include "config/api/views/service.hpp"
#include "config/base/effort.hpp"

namespace troupe::kubelet {

void known_services::apply(const std::vector<api::event>& events, bool whole) {
  if (whole)
    all_ = {};
  effort::visited(events.size());
  for (const auto& event : events) {
    if (!event.of)
      continue;
    const auto& meta = event.of->meta;
    auto key = meta.ns + '/' + meta.name;
    auto view = views::service::from(*event.of);
    if (!view || event.what == api::event::kind::deleted) {
      all_.erase(key);
      continue;
    }
    service made{meta.ns, meta.name, view->cluster_ip, {}};
    for (const auto& port : view->ports)
      made.ports.push_back({port.name, port.protocol, static_cast<std::int32_t>(port.port)});
    all_.put(std::make_shared<entry::element_type>(std::move(key), std::move(made)));
  }
}

std::vector<service> known_services::of(const pod& p) const {
  constexpr std::string_view api_key = "default/kubernetes";
  std::vector<service> out;
  auto prefix = p.meta.ns + '/';
  if (p.service_links)
    all_.each(prefix, [&](const entry& e) {
      if (e->first.starts_with(prefix))
        out.push_back(e->second);
      return e->first.starts_with(prefix);
    });
  if (const auto* api = all_.find(api_key); api && !(p.service_links && p.meta.ns == "default"))
    out.insert(api_key < prefix ? out.begin() : out.end(), (*api)->second);
  effort::visited(out.size());
  return out;
}

} // namespace troupe::kubelet
