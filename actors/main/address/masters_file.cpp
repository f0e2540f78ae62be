#include "actors/main/address/masters_file.hpp"

#include "config/pki/files.hpp"

#include <charconv>
#include <sstream>

namespace troupe::address {

std::optional<place> place_of(const std::string& text) {
  auto colon = text.rfind(':');
  if (colon == std::string::npos || colon == 0)
    return std::nullopt;
  place out{text.substr(0, colon)};
  const auto* end = text.data() + text.size();
  auto [stop, error] = std::from_chars(text.data() + colon + 1, end, out.port);
  if (error != std::errc{} || stop != end || out.port == 0)
    return std::nullopt;
  if (out.host.size() > 2 && out.host.front() == '[' && out.host.back() == ']')
    out.host = out.host.substr(1, out.host.size() - 2);
  return out;
}

std::string text_of(const place& at) {
  return (at.host.find(':') == std::string::npos ? at.host : "[" + at.host + "]") + ":"
         + std::to_string(at.port);
}

std::vector<settings::peer> read_masters(const std::string& data_dir, const char* file) {
  std::vector<settings::peer> out;
  std::istringstream in{pki::read_file(data_dir + "/" + file).value_or({})};
  for (std::string line; std::getline(in, line);)
    if (auto equals = line.find('=');
        equals != std::string::npos && equals > 0 && place_of(line.substr(equals + 1)))
      out.push_back({line.substr(0, equals), line.substr(equals + 1)});
  return out;
}

result<void> write_masters(const std::string& data_dir, const std::vector<settings::peer>& all,
                           const char* file) {
  std::string text;
  for (const auto& m : all)
    text += m.name + "=" + m.address + "\n";
  return pki::write_file(data_dir + "/" + file, text, pki::secrecy::open);
}

} // namespace troupe::address
