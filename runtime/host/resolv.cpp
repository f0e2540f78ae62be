#include "runtime/host/resolv.hpp"

#include "runtime/host/files.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <sstream>

namespace troupe::runtime {

namespace {

constexpr std::size_t most_name_servers = 3;

/// In its usual form; empty: it is no address.
std::string name_server_in(const std::string& word) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  if (in_addr four{}; inet_aton(word.c_str(), &four) != 0)
    return inet_ntop(AF_INET, &four, text.data(), text.size());
  in6_addr six{};
  auto zone = std::min(word.find('%'), word.size());
  if (inet_pton(AF_INET6, word.substr(0, zone).c_str(), &six) != 1)
    return {};
  return inet_ntop(AF_INET6, &six, text.data(), text.size()) + word.substr(zone);
}

void take_resolv_word(dns_config& to, const std::string& key, std::string word) {
  if (key == "nameserver") {
    if (auto one = name_server_in(word); !one.empty() && to.servers.size() < most_name_servers)
      to.servers.push_back(std::move(one));
  } else if (key == "search" || key == "domain") {
    word.erase(word.find_last_not_of('.') + 1);
    if (!word.empty())
      to.searches.push_back(std::move(word));
  } else if (key == "options") {
    auto name_of = [](const std::string& option) { return option.substr(0, option.find(':')); };
    std::erase_if(to.options, [&](const auto& old) { return name_of(old) == name_of(word); });
    to.options.push_back(std::move(word));
  }
}

} // namespace

dns_config parse_resolv(std::string_view text) {
  dns_config out;
  std::istringstream in{std::string{text}};
  for (std::string line; std::getline(in, line);) {
    std::istringstream words(line.substr(0, line.find_first_of(std::string_view{"#;\0", 3})));
    std::string key;
    std::string word;
    if (!(words >> key >> word) || !line.starts_with(key))
      continue;
    if (key == "search" || key == "domain")
      out.searches.clear();
    take_resolv_word(out, key, word);
    while ((key == "search" || key == "options") && words >> word)
      take_resolv_word(out, key, word);
  }
  return out;
}

dns_config read_resolv(const std::string& path, const std::string& behind) {
  auto out = parse_resolv(text_of(path));
  auto on_node_only = std::any_of(out.servers.begin(), out.servers.end(), [](const auto& server) {
    return server == "127.0.0.53" || server == "127.0.0.54";
  });
  if (on_node_only)
    if (auto real = parse_resolv(text_of(behind)); !real.servers.empty())
      return real;
  return out;
}

} // namespace troupe::runtime
