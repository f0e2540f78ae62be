// url(): an absolute URL or an absolute path. The value is its text.
#include "config/cel/library/shared.hpp"
#include "config/cel/utf8.hpp"

#include <cctype>
#include <re2/re2.h>

namespace troupe::cel {
namespace {

struct url_parts {
  bool valid = false;
  std::string scheme;
  std::string host; // with the port
  std::string hostname;
  std::string port;
  std::string path; // escaped
  std::string query;
};

std::optional<std::string> percent_decoded(std::string_view text) {
  std::string out;
  for (; text.find('%') != text.npos; text.remove_prefix(2)) {
    out += cut(text, '%');
    auto byte = read_whole<std::uint8_t>(text.substr(0, 2), 16);
    if (!byte || text.size() < 2)
      return std::nullopt;
    out += static_cast<char>(*byte);
  }
  return out.append(text);
}

/// As it is written, unless that lacks an escape: then all of it is escaped anew.
std::string percent_encoded(const std::string& path) {
  static const re2::RE2 fine{R"([-\w.~$&+,/:;=@!'()*\[\]%]*)"};
  if (re2::RE2::FullMatch(path, fine))
    return path;
  constexpr std::string_view plain = "-_.~$&+,/:;=@";
  std::string out;
  for (const auto& c : percent_decoded(path).value_or(""))
    if (std::isalnum(static_cast<unsigned char>(c)) != 0 || plain.find(c) != plain.npos)
      out += c;
    else
      out += "%" + hex_text({&c, 1});
  return out;
}

/// False: `server` is no [USER@]HOST[:PORT].
bool read_server(const std::string& server, url_parts& out) {
  static const re2::RE2 form{R"((?:(?:[-\w.:~!$&'()*+,;=@]|%[[:xdigit:]]{2})*@)?)"
                             R"(((\[[[:xdigit:]]*:[[:xdigit:]:.]+(?:%25[-\w.]+)?\])"
                             R"(|(?:[^ :@%\[\]\\^`{|}]|%[89a-fA-F][[:xdigit:]])*)(?::(\d*))?))"};
  if (!re2::RE2::FullMatch(server, form, &out.host, &out.hostname, &out.port))
    return false;
  if (out.hostname.starts_with('['))
    out.hostname = out.hostname.substr(1, out.hostname.size() - 2);
  for (auto* name : {&out.host, &out.hostname})
    *name = percent_decoded(*name).value_or("");
  return is_utf8(out.host);
}

url_parts parts_of_url(const value& v, evaluation& run) {
  static const re2::RE2 whole{
    R"((?:([a-zA-Z][-+.a-zA-Z0-9]*):)?(?://([^/?#]*))?([^?#]*)(?:\?([^#]*))?(?:#.*)?)"};
  static const re2::RE2 control{"[[:cntrl:]]"};
  run.work(50 + 4 * std::uint64_t{v.size});
  const std::string text{v.text()};
  url_parts out;
  std::string server;
  out.valid = !re2::RE2::PartialMatch(text, control)
              && re2::RE2::FullMatch(text, whole, &out.scheme, &server, &out.path, &out.query)
              && read_server(server, out)
              && (!out.scheme.empty() || text.starts_with('/') || text == "*");
  auto opaque = !out.scheme.empty() && text[out.scheme.size() + 1] != '/'; // mailto:me@example.com
  // Kubernetes judges it as the target of a request, where # begins no fragment
  auto target = v.text().substr(0, text.find('?'));
  if (!opaque && (!percent_decoded(target) || (out.path.empty() && target.find('#') != text.npos)))
    out.valid = false;
  for (auto& c : out.scheme)
    c = static_cast<char>(std::tolower(c));
  out.path = opaque ? "" : percent_encoded((text.starts_with("///") ? "//" : "") + out.path);
  return out;
}

value to_url(arguments a, evaluation& run) {
  if (auto parts = parts_of_url(a[0], run); parts.valid)
    return run.text(parts.scheme.append(a[0].text().substr(parts.scheme.size())), kind::url);
  return run.error("URL parse error during conversion from string: parse "
                   + quoted_text(a[0].text()) + ": invalid URI for request");
}

template <std::string url_parts::*Part> value url_part(arguments a, evaluation& run) {
  return run.text(parts_of_url(a[0], run).*Part);
}

/// Pairs that cannot be read are left out.
value query_of(arguments a, evaluation& run) {
  auto query = parts_of_url(a[0], run).query;
  std::ranges::replace(query, '+', ' ');
  std::map<std::string, std::vector<value>> all;
  for (std::string_view rest = query; !rest.empty();) {
    auto pair = cut(rest, '&');
    if (pair.empty() || pair.find(';') != pair.npos)
      continue;
    auto key = percent_decoded(cut(pair, '='));
    auto said = percent_decoded(pair);
    if (key && said && is_utf8(*key) && is_utf8(*said))
      all[*key].push_back(run.text(*said));
  }
  auto out = run.make<entry>(all.size());
  auto next = out.begin();
  for (const auto& [key, values] : all)
    *next++ = {run.text(key), run.list(values)};
  return of_map(out, run);
}

} // namespace

bool is_url(const value& text, evaluation& run) { return parts_of_url(text, run).valid; }

void add_urls(function_table& to) {
  to.add("url", "string -> URL", to_url, price::read_first, growth::same);
  to.add("isURL", "string -> bool", succeeds<to_url>);
  auto part = [&](std::string_view name, operation perform) {
    to.add(name, "URL -> string", perform, price::one, growth::same);
  };
  part(".getScheme", url_part<&url_parts::scheme>);
  part(".getHost", url_part<&url_parts::host>);
  part(".getHostname", url_part<&url_parts::hostname>);
  part(".getPort", url_part<&url_parts::port>);
  part(".getEscapedPath", url_part<&url_parts::path>);
  to.add(".getQuery", "URL -> map(string,list(string))", query_of, price::one, growth::same);
}

} // namespace troupe::cel
