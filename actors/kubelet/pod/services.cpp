#include "actors/kubelet/pod/services.hpp"

#include "actors/controllers/endpoint_sync/question.hpp"
#include "config/base/effort.hpp"

#include <algorithm>

namespace troupe::kubelet {
namespace {

std::string label_prefix(const std::string& ns, const api::string_map::value_type& label) {
  return ns + ' ' + label.first + '=' + label.second + ' ';
}

} // namespace

/// Under a label that no other Service is filed under, if it has one.
void known_services::file_selector(known& made, const api::string_map& selector) const {
  made.selector = selector;
  for (const auto& label : selector) {
    const auto prefix = label_prefix(made.is.ns, label);
    made.filed = prefix + made.is.name;
    bool taken = false;
    selecting_.each(prefix, [&](const entry& e) {
      taken = e->filed.starts_with(prefix);
      return false;
    });
    if (!taken)
      return;
  }
}

void known_services::apply(const std::vector<api::event>& events, bool whole) {
  if (whole)
    *this = {};
  effort::visited(events.size());
  for (const auto& event : events) {
    if (!event.of)
      continue;
    const auto& meta = event.of->meta;
    auto key = meta.ns + '/' + meta.name;
    if (const auto* before = all_.find(key))
      selecting_.erase((*before)->filed);
    auto view = views::service::from(*event.of);
    if (!view || event.what == api::event::kind::deleted) {
      all_.erase(key);
      continue;
    }
    auto made = std::make_shared<known>(
      known{std::move(key), {meta.ns, meta.name, view->cluster_ip, {}}, meta.version});
    for (const auto& port : view->ports)
      made->is.ports.push_back({port.name, port.protocol, static_cast<std::int32_t>(port.port)});
    if (endpoint_sync::follows_pods(*view)) {
      file_selector(*made, view->selector);
      selecting_.put(made);
    }
    all_.put(std::move(made));
  }
}

std::vector<service> known_services::of(const pod& p) const {
  constexpr std::string_view api_key = "default/kubernetes";
  std::vector<service> out;
  auto prefix = p.meta.ns + '/';
  if (p.service_links)
    all_.each(prefix, [&](const entry& e) {
      if (e->key.starts_with(prefix))
        out.push_back(e->is);
      return e->key.starts_with(prefix);
    });
  if (const auto* api = all_.find(api_key); api && !(p.service_links && p.meta.ns == "default"))
    out.insert(api_key < prefix ? out.begin() : out.end(), (*api)->is);
  effort::visited(out.size());
  return out;
}

std::optional<revision> known_services::leading_to(const api::metadata& pod) const {
  std::optional<revision> out;
  for (const auto& label : pod.labels) {
    const auto prefix = label_prefix(pod.ns, label);
    selecting_.each(prefix, [&](const entry& e) {
      if (!e->filed.starts_with(prefix))
        return false;
      effort::visited();
      if (std::ranges::includes(pod.labels, e->selector))
        out = std::max(out.value_or(revision{}), e->version);
      return true;
    });
  }
  return out;
}

} // namespace troupe::kubelet
