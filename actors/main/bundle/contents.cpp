#include "actors/main/bundle/contents.hpp"

#include "config/base/printable.hpp"

#include <cctype>
#include <cstdio>
#include <numeric>
#include <zlib.h>

namespace troupe::bundle {
namespace {

constexpr std::size_t block = 512;

std::string text_of(const nlohmann::json& tree) {
  return tree.dump(1, ' ', false, nlohmann::json::error_handler_t::replace) + '\n';
}

/// Parts of names come from the cluster: none may lead out of the folder.
std::string safe_name(std::string name) {
  constexpr std::size_t longest = 99;
  constexpr std::size_t end_kept = 24;
  if (name.size() > longest) {
    const auto folder = std::string_view{name}.substr(0, name.rfind('/'));
    name = name.substr(0, longest - end_kept - 20)
           + std::to_string(std::hash<std::string_view>{}(folder))
           + name.substr(name.size() - end_kept);
  }
  for (std::size_t i = 0; i < name.size(); ++i)
    if (std::isalnum(static_cast<unsigned char>(name[i])) == 0 && name[i] != '/' && name[i] != '-'
        && (name[i] != '.' || i == 0 || name[i - 1] == '.' || name[i - 1] == '/'))
      name[i] = '_';
  return name;
}

/// POSIX ustar.
void append_file(std::string& tar, const std::string& name, const std::string& text, instant now) {
  std::string head(block, '\0');
  auto put = [&](std::size_t at, std::string_view field) { head.replace(at, field.size(), field); };
  auto octal = [](std::uint64_t number, std::size_t digits) {
    std::string out(digits, '0');
    for (; digits > 0; number >>= 3U)
      out[--digits] = static_cast<char>('0' + (number & 7U));
    return out;
  };
  put(0, safe_name(name));
  put(100, octal(0600, 7));
  put(108, octal(0, 7)); // user
  put(116, octal(0, 7)); // group
  put(124, octal(text.size(), 11));
  put(136, octal(static_cast<std::uint64_t>(now.time_since_epoch() / 1s), 11));
  put(148, "        0"); // the checksum counts as blanks; a regular file
  put(257, "ustar");
  put(263, "00");
  put(345, "troupe-support");
  put(148, octal(std::accumulate(head.begin(), head.end(), std::uint64_t{0}), 6) + '\0');
  tar.append(head).append(text).append((block - text.size() % block) % block, '\0');
}

result<std::string> gzipped(std::string bytes) {
  constexpr int gzip_format = 15 + 16;
  constexpr int memory_level = 8;
  const failure failed{.reason = reason::internal, .message = "compress the bundle: zlib failed"};
  z_stream z{};
  if (deflateInit2(&z, Z_DEFAULT_COMPRESSION, Z_DEFLATED, gzip_format, memory_level,
                   Z_DEFAULT_STRATEGY)
      != Z_OK)
    return failed;
  std::string out(deflateBound(&z, bytes.size()), '\0');
  z.next_in = reinterpret_cast<Bytef*>(bytes.data());
  z.avail_in = static_cast<uInt>(bytes.size());
  z.next_out = reinterpret_cast<Bytef*>(out.data());
  z.avail_out = static_cast<uInt>(out.size());
  const bool whole = deflate(&z, Z_FINISH) == Z_STREAM_END;
  out.resize(z.total_out);
  deflateEnd(&z);
  if (!whole)
    return failed;
  return out;
}

} // namespace

result<duration> contents::time_for(duration wanted) const {
  const duration left = end_ - std::chrono::steady_clock::now();
  if (left <= 0s)
    return failure{.reason = reason::timeout, .message = "the time is up (--timeout)"};
  return std::min(wanted, left);
}

bool contents::has_room(const std::string& name, std::size_t bytes) {
  if (bytes_ + bytes > most_bytes) {
    miss(name, "the bundle is full");
    return false;
  }
  bytes_ += bytes;
  return true;
}

void contents::add_log(const std::string& name, const result<std::string>& text) {
  if (!text)
    miss(name, text.error().message);
  else if (has_room(name, text->size()))
    logs_[name] = *text;
}

void contents::add_plain(const std::string& name, const result<std::string>& text) {
  if (!text)
    miss(name, text.error().message);
  else if (has_room(name, text->size()))
    plain_[name] = *text;
}

void contents::add_tree(const std::string& name, result<nlohmann::json> tree) {
  if (!tree)
    miss(name, tree.error().message);
  else if (has_room(name, text_of(*tree).size()))
    trees_[name] = std::move(*tree);
}

void contents::miss(const std::string& what, const std::string& why) {
  missing_ += printable_line(what + ": " + why) + '\n';
}

std::string contents::missing() const { return secrets.clean(missing_); }

result<std::string> contents::pack(instant now) const {
  std::string tar;
  append_file(tar, "missing.txt", missing(), now);
  for (const auto& [name, text] : plain_)
    append_file(tar, name, printable(text), now);
  for (const auto& [name, text] : logs_)
    append_file(tar, name, printable(secrets.clean(text)), now);
  for (auto [name, tree] : trees_) {
    secrets.clean_messages(tree);
    append_file(tar, name, printable(text_of(tree)), now);
  }
  tar.append(2 * block, '\0');
  return gzipped(std::move(tar));
}

} // namespace troupe::bundle
