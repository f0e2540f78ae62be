#include "netd/dns/cache.hpp"

#include <algorithm>

namespace troupe::dns {
namespace {

void each_record(auto& of, auto visit) {
  for (auto* section : {&of.answers, &of.authority, &of.additional})
    for (auto& r : *section)
      visit(r);
}

/// Seconds, at most `longest`.
std::uint32_t life_of(const message& m, std::uint32_t longest) {
  if (m.truncated || (m.code != rcode::no_error && m.code != rcode::no_such_name))
    return 0;
  each_record(m, [&](const record& r) { longest = std::min(longest, r.ttl); });
  auto soa = std::ranges::find(m.authority, record_type::soa, &record::type);
  if (soa == m.authority.end() || soa->data.size() < 4)
    return m.answers.empty() || m.code == rcode::no_such_name ? 0 : longest;
  std::uint32_t of_denials = 0; // the record's last field
  for (char byte : soa->data.substr(soa->data.size() - 4))
    of_denials = (of_denials << 8U) | static_cast<std::uint8_t>(byte);
  return std::min(longest, of_denials);
}

} // namespace

std::string cache_key(const message& query) {
  const auto& q = query.questions.front();
  return packed(lowered(q.about)) + packed(static_cast<std::uint16_t>(q.type))
         + (query.edns && query.edns->wants_signatures ? 's' : '-')
         + (query.checking_disabled ? 'c' : '-');
}

void cache::drop(std::list<entry>::iterator which) {
  bytes_ -= which->bytes;
  by_key_.erase(which->key);
  by_use_.erase(which);
}

void cache::put(const std::string& key, const message& answer, duration now) {
  if (auto old = by_key_.find(key); old != by_key_.end())
    drop(old->second);
  auto life = life_of(answer, with_.longest);
  if (life == 0)
    return;
  entry made{key, answer, now + std::chrono::seconds{life}, sizeof(entry) + key.size()};
  made.answer.questions.clear();
  each_record(answer, [&](const record& r) {
    made.bytes += sizeof(record) + r.data.size();
    for (const auto& label : r.owner)
      made.bytes += sizeof(std::string) + label.size();
  });
  bytes_ += made.bytes;
  by_use_.push_front(std::move(made));
  by_key_.emplace(by_use_.front().key, by_use_.begin());
  while (bytes_ > with_.bytes)
    drop(std::prev(by_use_.end()));
}

std::optional<message> cache::get(const std::string& key, duration now) {
  auto found = by_key_.find(key);
  if (found == by_key_.end())
    return std::nullopt;
  auto at = found->second;
  if (at->until <= now) {
    drop(at);
    return std::nullopt;
  }
  by_use_.splice(by_use_.begin(), by_use_, at);
  auto out = at->answer;
  each_record(out, [&](record& r) { r.ttl = static_cast<std::uint32_t>((at->until - now) / 1s); });
  return out;
}

} // namespace troupe::dns
