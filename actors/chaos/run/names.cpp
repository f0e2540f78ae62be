#include "actors/chaos/run/names.hpp"

#include "config/base/printable.hpp"

#include <algorithm>
#include <array>

namespace troupe::chaos {
namespace {

bool is_name(std::string_view name, std::size_t longest, std::string_view inner) {
  auto plain = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'); };
  return !name.empty() && name.size() <= longest && plain(name.front()) && plain(name.back())
         && std::ranges::all_of(
           name, [&](char c) { return plain(c) || inner.find(c) != std::string_view::npos; });
}

std::string shown(std::string_view text) { return "`" + printable_line(text) + "`"; }

} // namespace

std::string wrong_label(std::string_view name) {
  if (is_name(name, 63, "-"))
    return {};
  return shown(name) + " is no name; write up to 63 lower-case letters, digits and inner dashes";
}

std::string wrong_workload(std::string& name) {
  static constexpr std::array<std::pair<std::string_view, std::string_view>, 6> kinds{
    {{"deployment", "deploy"},
     {"statefulset", "sts"},
     {"daemonset", "ds"},
     {"replicaset", "rs"},
     {"pod", "po"},
     {"service", "svc"}}};
  const auto slash = name.find('/');
  auto kind = name.substr(0, std::min(slash, name.find('.'))); // without its group
  for (auto& c : kind)
    c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  for (auto [usual, brief] : kinds)
    if (slash != std::string::npos && is_name(name.substr(slash + 1), 253, "-.")
        && (kind == usual || kind == brief || kind == std::string{usual} + "s")) {
      name.replace(0, slash, usual);
      return {};
    }
  return shown(name)
         + " is no workload; write deployment/NAME, or likewise a statefulset, daemonset, "
           "replicaset, pod or service";
}

std::string wrong_url(std::string_view url) {
  for (std::string_view start : {"http://", "https://", "service/"})
    if (url.starts_with(start) && url.size() > start.size() && url[start.size()] != '/'
        && std::ranges::all_of(url, [](char c) { return c > ' ' && c <= '~'; }))
      return {};
  return shown(url) + " is no address; write http://HOST:PORT/PATH, https://... or service/NAME";
}

} // namespace troupe::chaos
