#include "actors/api/front/pods.hpp"

#include <algorithm>
#include <vector>

namespace troupe::front {
namespace {

using nlohmann::json;

std::string text_at(const json& tree, const char* pointer) {
  auto at = json::json_pointer(pointer);
  return tree.contains(at) && tree.at(at).is_string() ? tree.at(at).get<std::string>()
                                                      : std::string{};
}

std::vector<std::string> names_of(const json& pod, const char* list) {
  std::vector<std::string> out;
  auto at = json::json_pointer(std::string{"/spec/"} + list);
  if (pod.contains(at) && pod.at(at).is_array())
    for (const auto& c : pod.at(at))
      out.push_back(c.value("name", ""));
  return out;
}

std::string listed(const std::vector<std::string>& names) {
  std::string out;
  for (const auto& n : names)
    out += (out.empty() ? "" : " ") + n;
  return "[" + out + "]";
}

failure bad(std::string message) {
  return {.reason = reason::bad_request, .message = std::move(message)};
}

/// KIND/NS/POD as a path.
std::string base(const char* kind, const json& pod) {
  return std::string{"/"} + kind + "/" + http::percent_encoded(text_at(pod, "/metadata/namespace"))
         + "/" + http::percent_encoded(text_at(pod, "/metadata/name"));
}

class query {
public:
  void add(std::string_view name, std::string_view value) {
    text_ += text_.empty() ? '?' : '&';
    text_.append(name).append("=").append(http::percent_encoded(value));
  }
  const std::string& text() const { return text_; }

private:
  std::string text_;
};

/// The streams of exec and attach. False: none is wanted.
bool add_streams(const http::target& asked, query& to) {
  bool any = false;
  for (auto [theirs, ours] :
       {std::pair{"stdin", "input"}, {"stdout", "output"}, {"stderr", "error"}})
    if (asked.is_on(theirs)) {
      to.add(ours, "1");
      any = true;
    }
  if (asked.is_on("tty"))
    to.add("tty", "1");
  return any;
}

} // namespace

result<std::string> choose_container(const json& pod, const std::string& wanted) {
  auto own = names_of(pod, "containers");
  auto first = names_of(pod, "initContainers");
  auto name = text_at(pod, "/metadata/name");
  if (wanted.empty()) {
    if (own.size() == 1)
      return own.front();
    auto text =
      "a container name must be specified for pod " + name + ", choose one of: " + listed(own);
    if (!first.empty())
      text += " or one of the init containers: " + listed(first);
    return bad(std::move(text));
  }
  for (const auto& names : {own, first, names_of(pod, "ephemeralContainers")})
    if (std::find(names.begin(), names.end(), wanted) != names.end())
      return wanted;
  return bad("container " + wanted + " is not valid for pod " + name);
}

result<std::string> node_of(const json& pod) {
  auto out = text_at(pod, "/spec/nodeName");
  if (out.empty())
    return bad("pod " + text_at(pod, "/metadata/name") + " does not have a host assigned");
  return out;
}

result<kubelet_address> kubelet_of(const json& node, const std::string& name) {
  kubelet_address out;
  auto addresses = json::json_pointer("/status/addresses");
  if (node.contains(addresses) && node.at(addresses).is_array())
    for (const auto& a : node.at(addresses))
      if (a.value("type", "") == "InternalIP" && out.host.empty())
        out.host = a.value("address", "");
  auto port = json::json_pointer("/status/daemonEndpoints/kubeletEndpoint/Port");
  if (node.contains(port) && node.at(port).is_number_unsigned())
    out.port = node.at(port).get<std::uint16_t>();
  if (out.host.empty())
    return failure{.reason = reason::internal, .message = "the node " + name + " has no address"};
  return out;
}

std::string log_path(const json& pod, const std::string& container, const std::string& asked) {
  auto options = asked.find('?');
  return base("containerLogs", pod) + "/" + http::percent_encoded(container)
         + (options == asked.npos ? std::string{} : asked.substr(options));
}

result<std::string> connect_path(const json& pod, const std::string& subresource,
                                 const http::target& asked) {
  query options;
  if (subresource == "portforward") {
    for (const auto& [key, value] : asked.query)
      if (key == "ports")
        options.add("port", value);
    return base("portForward", pod) + options.text();
  }
  OR_RETURN(auto container, choose_container(pod, std::string{asked.option("container")}));
  if (!add_streams(asked, options))
    return bad("you must specify at least 1 of stdin, stdout, stderr");
  if (subresource == "exec") {
    if (!asked.has("command"))
      return bad("you must specify at least one command for the container");
    for (const auto& [key, value] : asked.query)
      if (key == "command")
        options.add("command", value);
  }
  return base(subresource == "exec" ? "exec" : "attach", pod) + "/"
         + http::percent_encoded(container) + options.text();
}

bool is_over(const json& pod, const std::string& uid) {
  auto phase = text_at(pod, "/status/phase");
  return uid_of(pod) != uid || phase == "Succeeded" || phase == "Failed";
}

std::string uid_of(const json& pod) { return text_at(pod, "/metadata/uid"); }

} // namespace troupe::front
