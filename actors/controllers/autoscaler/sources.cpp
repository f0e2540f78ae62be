#include "actors/controllers/autoscaler/sources.hpp"

#include "actors/controllers/autoscaler/replicas.hpp"
#include "config/api/views/reader.hpp"

namespace troupe::autoscaler {
namespace {

/// For one segment of a path or one value of a query. A metric's name is any text, and must not
/// lead to another namespace's.
std::string escaped(const std::string& text) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  std::string out;
  for (unsigned char c : text)
    if (std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.')
      out += static_cast<char>(c);
    else
      out += {'%', digits[c >> 4U], digits[c & 0xfU]};
  return out;
}

std::string root_of(const control::resource& r) {
  return (r.group.empty() ? "/api/" : "/apis/" + escaped(r.group) + '/') + escaped(r.version);
}

std::string path_of(const control::resource& r, const std::string& ns) {
  return root_of(r) + "/namespaces/" + ns + '/' + escaped(r.plural);
}

api::request request_to(api::verb verb, const control::target& at, std::string subresource = {}) {
  return {.verb = verb,
          .group = at.of.group,
          .version = at.of.version,
          .resource = at.of.plural,
          .subresource = std::move(subresource),
          .ns = at.ns,
          .name = at.name};
}

std::string scale_path(const control::target& at) {
  return path_of(at.of, at.ns) + '/' + at.name + "/scale";
}

bool is_absent(const auto& outcome) {
  return !outcome && outcome.error().reason == reason::not_found;
}

} // namespace

result<shared_bytes> sources::ask(const std::string& key, api::request what) {
  if (auto known = answers.find(key); known != answers.end())
    return known->second;
  wanted.emplace(key, std::move(what));
  return trouble("not answered yet");
}

result<shared_bytes> sources::document(const std::string& path) {
  return ask(path, {.verb = api::verb::document, .path = path, .accept = "application/json"});
}

result<shared_bytes> sources::list(const control::resource& kind, const scale& of) {
  auto what = request_to(api::verb::list, {kind, of.at.ns, {}});
  what.options.label_selector = of.selector;
  return ask(path_of(kind, of.at.ns) + "?labelSelector=" + escaped(of.selector), std::move(what));
}

result<control::resource> sources::find_kind(control::resource in, const std::string& kind) {
  OR_RETURN(auto body, document(root_of(in)));
  OR_RETURN(auto root, views::reader::of(*body));
  root["resources"].each([&](views::reader r) {
    if (r["kind"].view() == kind && r["name"].view().find('/') == std::string_view::npos)
      in.plural = r["name"].text();
  });
  if (in.plural.empty())
    return failure{.reason = reason::not_found};
  return in;
}

result<control::resource> sources::resource_of(const reference& r) {
  auto slash = r.api_version.find('/');
  control::resource in{"", "v1", ""};
  if (slash != std::string::npos)
    in = {r.api_version.substr(0, slash), r.api_version.substr(slash + 1), ""};
  auto in_preferred = [&]() -> result<control::resource> {
    OR_RETURN(auto body, document("/apis/" + escaped(in.group)));
    OR_RETURN(auto root, views::reader::of(*body));
    return find_kind({in.group, root["preferredVersion"]["version"].text(), ""}, r.kind);
  };
  auto found = find_kind(in, r.kind);
  if (is_absent(found) && !in.group.empty())
    found = in_preferred();
  if (is_absent(found))
    return trouble("no matches for kind \"" + r.kind + "\" in group \"" + in.group + '"');
  return found;
}

result<scale> sources::scale_of(const std::string& ns, const reference& target) {
  OR_RETURN(auto kind, resource_of(target));
  control::target at{kind, ns, target.name};
  OR_RETURN(auto body, ask(scale_path(at), request_to(api::verb::get, at, "scale")));
  OR_RETURN(auto root, views::reader::of(*body));
  if (root["metadata"]["namespace"].view()
      != ns) // who may write in one namespace scales only there
    return trouble(target.kind + " \"" + target.name + "\" is not in the namespace " + ns);
  return scale{at, root["spec"]["replicas"].number(), root["status"]["replicas"].number(),
               root["status"]["selector"].text()};
}

result<std::vector<pod>> sources::pods_of(const scale& of) {
  OR_RETURN(auto body, list(control::of::pods, of));
  return pods_in(*body);
}

result<shared_bytes> sources::custom(const metric& m, const scale& of) {
  auto path = "/namespaces/" + of.at.ns + '/';
  auto query = "?metricLabelSelector=" + escaped(*m.selector);
  if (m.type == "Pods") {
    path += "pods/*";
    query += "&labelSelector=" + escaped(of.selector);
  } else if (m.described.kind == "Namespace") { // its own, whichever it names
    path += "metrics";
  } else {
    OR_RETURN(auto kind, resource_of(m.described));
    path += escaped(kind.plural + (kind.group.empty() ? "" : '.' + kind.group)) + '/'
            + escaped(m.described.name);
  }
  path += '/' + escaped(m.name) + query;
  auto newer = document("/apis/custom.metrics.k8s.io/v1beta2" + path);
  if (!is_absent(newer))
    return newer;
  auto older = document("/apis/custom.metrics.k8s.io/v1beta1" + path);
  return is_absent(older) ? newer : older;
}

result<samples> sources::values_of(const metric& m, const scale& of) {
  if (!m.selector)
    return m.selector.error();
  if (!m.of_resource()
      && (m.name == "." || m.name == ".." || m.name.find('/') != std::string::npos))
    return trouble("a metric's name may not be '.' or '..', nor contain '/'");
  auto is_external = m.type == "External";
  auto read = [&]() -> result<samples> {
    if (m.of_resource()) {
      OR_RETURN(auto body, list({"metrics.k8s.io", "v1beta1", "pods"}, of));
      return usage_in(*body, m);
    }
    auto external = path_of({"external.metrics.k8s.io", "v1beta1", m.name}, of.at.ns)
                    + "?labelSelector=" + escaped(*m.selector);
    OR_RETURN(auto body, is_external ? document(external) : custom(m, of));
    return values_in(*body);
  };
  auto values = read();
  std::string from = m.of_resource() ? "resource" : is_external ? "external" : "custom";
  if (!values)
    return trouble("unable to fetch metrics from " + from
                   + " metrics API: " + values.error().message);
  if (values->empty())
    return trouble("no metrics returned from " + from + " metrics API");
  return values;
}

result<void> sources::resize(const scale& of, std::int64_t replicas) {
  if (!wanted.empty())
    return trouble("not decided yet");
  auto what = request_to(api::verb::patch, of.at, "scale");
  what.patch = api::patch_type::json;
  what.body = R"([{"op":"test","path":"/spec/replicas","value":)" + std::to_string(of.replicas)
              + R"(},{"op":"replace","path":"/spec/replicas","value":)" + std::to_string(replicas)
              + "}]";
  CHECK_RETURN(ask("PATCH " + scale_path(of.at), std::move(what)));
  return {};
}

} // namespace troupe::autoscaler
