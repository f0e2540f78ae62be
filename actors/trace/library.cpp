#include "actors/trace/files.hpp"

#include <algorithm>
#include <chrono>
#include <fcntl.h>
#include <filesystem>
#include <iterator>
#include <sys/stat.h>
#include <unistd.h>

namespace troupe::traces {
namespace {

constexpr std::size_t at_once = 8U << 10; // most heads are shorter
constexpr std::size_t most_volumes = 16;
constexpr duration longest_search = 15s; // whoever asks gives up soon after

/// False: the file is shorter.
bool read_at(int file, std::uint64_t at, std::size_t size, std::string& to) {
  to.resize(size);
  std::size_t have = 0;
  while (have < size) {
    auto n = ::pread(file, to.data() + have, size - have, static_cast<off_t>(at + have));
    if (n <= 0)
      break;
    have += static_cast<std::size_t>(n);
  }
  to.resize(have);
  return have == size;
}

/// Nothing: there is no block.
std::string head_at(int file, std::uint64_t at) {
  std::string out;
  read_at(file, at, at_once, out);
  auto sizes = sizes_of(out);
  if (!sizes)
    return {};
  if (frame_bytes + sizes->first > out.size())
    read_at(file, at, frame_bytes + sizes->first, out);
  else
    out.resize(frame_bytes + sizes->first);
  return out;
}

std::string whole_file(const std::string& path) {
  std::string out;
  struct stat about {};
  auto file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0)
    return out;
  if (::fstat(file, &about) == 0)
    read_at(file, 0, static_cast<std::size_t>(about.st_size), out);
  ::close(file);
  return out;
}

} // namespace

library::library(const std::string& dir, std::vector<std::string> newest)
    : newest_(std::move(newest)) {
  std::error_code none;
  std::vector<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator{dir, none})
    if (entry.path().extension() == ".trace")
      names.push_back(entry.path().string());
  std::sort(names.begin(), names.end());
  // `recent` first: what moves on from it to a segment meanwhile is found there, or twice.
  list(dir + "/recent");
  auto recent = std::move(places_);
  places_.clear();
  for (const auto& path : names)
    list(path);
  places_.insert(places_.end(), recent.begin(), recent.end());
  for (std::size_t i = 0; i < newest_.size(); ++i)
    if (auto frame = read_head(newest_[i]))
      add(-1, i, *frame);
}

library::~library() {
  for (int file : files_)
    ::close(file);
}

void library::list(const std::string& path) {
  auto file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0)
    return; // it was too old
  files_.push_back(file);
  std::uint64_t at = 0;
  auto take = [&](std::string_view head) -> std::size_t {
    auto frame = read_head(head);
    if (!frame)
      return 0;
    add(file, at, *frame);
    at += frame->size;
    return frame->front;
  };
  std::string_view known = heads_.emplace_back(whole_file(heads_of(path)));
  while (auto size = take(known))
    known.remove_prefix(size);
  while (take(heads_.emplace_back(head_at(file, at))) != 0) // written since, or never noted
    ;
}

void library::add(int file, std::uint64_t at, const framed& frame) {
  places_.push_back({.file = file, .at = at, .size = frame.size, .head = frame.head});
  lost_ += frame.head.lost;
}

std::optional<instant> library::since() const {
  std::optional<instant> out;
  for (const auto& p : places_)
    out = out ? std::min(*out, p.head.first) : p.head.first;
  return out;
}

const library::volume* library::read(std::size_t place) {
  for (const auto& v : volumes_)
    if (v->place == place)
      return v.get();
  auto out = std::make_unique<volume>();
  out->place = place;
  const auto& p = places_[place];
  if (p.file < 0)
    out->bytes = newest_[p.at];
  else if (!read_at(p.file, p.at, p.size, out->bytes))
    return nullptr;
  auto frame = read_head(out->bytes);
  auto content = read_block(out->bytes);
  if (!frame || !content)
    return nullptr; // damaged: the others are still worth reading
  ++blocks_read_;
  out->head = frame->head;
  out->content = std::move(*content);
  if (volumes_.size() >= most_volumes)
    volumes_.pop_front();
  return volumes_.emplace_back(std::move(out)).get();
}

library::found library::search(const query& q) {
  sieve of{q};
  found out;
  std::vector<std::vector<message>> by_block; // newest first
  std::size_t have = 0;
  auto until = std::chrono::steady_clock::now() + longest_search;
  for (auto i = places_.size(); i-- > 0;) {
    const auto& p = places_[i];
    if (!of.in_range(p.head) || !of.has_words(p.head))
      continue;
    if (have >= q.limit || std::chrono::steady_clock::now() > until) {
      out.more = true;
      break;
    }
    const auto* v = read(i);
    if (!v)
      continue;
    std::vector<message> some;
    select(v->head, v->content, q, some);
    have += some.size();
    by_block.push_back(std::move(some));
  }
  for (auto some = by_block.rbegin(); some != by_block.rend(); ++some)
    std::move(some->begin(), some->end(), std::back_inserter(out.events));
  if (out.events.size() > q.limit) {
    out.more = true;
    out.events.erase(out.events.begin(), out.events.end() - static_cast<std::ptrdiff_t>(q.limit));
  }
  return out;
}

} // namespace troupe::traces
