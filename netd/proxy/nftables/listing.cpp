#include "netd/proxy/nftables/listing.hpp"

namespace troupe::netd {
namespace {

constexpr std::string_view blanks = " \t\n";

std::string_view trim(std::string_view text) {
  auto begin = text.find_first_not_of(blanks);
  return begin == std::string_view::npos
           ? std::string_view{}
           : text.substr(begin, text.find_last_not_of(blanks) - begin + 1);
}

/// Up to `end`, which is taken off, too.
std::string_view take(std::string_view& from, char end) {
  auto at = from.find(end);
  auto out = from.substr(0, at);
  from = at == std::string_view::npos ? std::string_view{} : from.substr(at + 1);
  return out;
}

/// The name of the map or set that the line opens; empty: it opens none.
std::string_view opened(std::string_view line) {
  auto text = trim(line);
  if ((!text.starts_with("map ") && !text.starts_with("set ")) || !text.ends_with(" {"))
    return {};
  return text.substr(4, text.size() - 6);
}

std::map<std::string, std::string> read_elements(std::string_view list) {
  std::map<std::string, std::string> out;
  while (!list.empty()) {
    auto one = trim(take(list, ','));
    auto colon = one.find(" : "); // a priority holds colons, too, without blanks
    auto value = colon == std::string_view::npos ? std::string_view{} : trim(one.substr(colon + 3));
    if (!one.empty())
      out.emplace(trim(one.substr(0, colon)), value);
  }
  return out;
}

} // namespace

listed_elements read_listing(std::string_view text) {
  constexpr std::string_view opening = "elements = {";
  listed_elements out;
  std::string_view within;
  bool filled_by_packets = false;
  while (!text.empty()) {
    auto line = text.substr(0, text.find('\n'));
    if (trim(line).starts_with(opening)) {
      text.remove_prefix(text.find('{') + 1);
      auto list = take(text, '}');
      take(text, '\n');
      if (!filled_by_packets)
        out.emplace(within, read_elements(list));
      continue;
    }
    take(text, '\n');
    if (auto name = opened(line); !name.empty()) {
      within = name;
      filled_by_packets = false;
    }
    filled_by_packets = filled_by_packets || trim(line).starts_with("flags dynamic");
  }
  return out;
}

} // namespace troupe::netd
