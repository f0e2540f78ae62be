#include "netd/dns/resolver.hpp"

#include "config/base/random.hpp"

#include <algorithm>

namespace troupe::dns {
namespace {

constexpr int most_aliases = 8; // in a row; more are a circle
constexpr std::size_t longest_datagram = 4096;

rcode judge(const message& query) {
  if (query.opcode != 0)
    return rcode::not_implemented;
  if (query.questions.size() != 1)
    return rcode::format_error;
  if (query.edns && query.edns->version != 0)
    return rcode::bad_version;
  const auto& q = query.questions.front();
  auto is_transfer = q.type == record_type::axfr || q.type == record_type::ixfr;
  return q.of_class != internet_class || is_transfer ? rcode::refused : rcode::no_error;
}

/// What a reply repeats of its query.
lookup reply_to(message query, transport over) {
  lookup out;
  out.reply.id = query.id;
  out.reply.opcode = query.opcode;
  out.reply.is_response = true;
  out.reply.recursion_desired = query.recursion_desired;
  out.reply.checking_disabled = query.checking_disabled;
  out.reply.code = judge(query);
  if (query.questions.size() == 1)
    out.reply.questions = std::move(query.questions);
  if (query.edns) {
    out.reply.edns = extension{.wants_signatures = query.edns->wants_signatures};
    out.limit = std::clamp<std::size_t>(query.edns->datagram, plain_datagram, longest_datagram);
  }
  if (over == transport::tcp)
    out.limit = longest_message;
  return out;
}

message query_for(question asked, const message& reply) {
  message out;
  out.recursion_desired = true;
  out.checking_disabled = reply.checking_disabled;
  out.edns = reply.edns.value_or(extension{});
  out.questions.push_back(std::move(asked));
  return out;
}

void append(std::vector<record>& to, std::vector<record> more) {
  std::ranges::move(more, std::back_inserter(to));
}

} // namespace

void lookup::complete(message theirs) {
  missing.reset();
  reply.code = theirs.code < rcode::bad_version ? theirs.code : rcode::server_failure;
  append(reply.answers, std::move(theirs.answers));
  reply.authority = std::move(theirs.authority);
  reply.additional = std::move(theirs.additional);
}

bool belongs_to(const message& reply, const message& query) {
  if (!reply.is_response || reply.id != query.id)
    return false;
  if (reply.questions.empty()) // who does not understand a question need not repeat it
    return reply.code != rcode::no_error && reply.code != rcode::no_such_name;
  const auto& theirs = reply.questions.front();
  const auto& ours = query.questions.front();
  return theirs.type == ours.type && lowered(theirs.about) == lowered(ours.about);
}

/// Clients take the first address, so each is first equally often. Not in turn: a client that asks
/// for two names alternately would always get the same.
void resolver::turn(std::vector<record>& all) {
  if (all.size() > 1 && all.front().type == all.back().type
      && all.front().type != record_type::cname)
    std::ranges::rotate(
      all, all.begin() + static_cast<std::ptrdiff_t>(random_source{++turns_}.below(all.size())));
}

void resolver::resolve(lookup& l, duration now) {
  auto asked = l.reply.questions.front();
  for (int aliases = 0; aliases <= most_aliases; ++aliases) {
    auto found = names.find(asked, l.limit, random_source{++turns_}());
    if (!found) {
      l.missing = query_for(asked, l.reply);
      if (auto known = remembered.get(cache_key(*l.missing), now)) {
        turn(known->answers);
        l.complete(std::move(*known));
        l.from_cache = true;
      }
      return;
    }
    if (!names.complete())
      break;
    l.reply.authoritative = true;
    l.reply.truncated = found->truncated;
    l.reply.code = found->exists ? rcode::no_error : rcode::no_such_name;
    if (found->records.empty())
      l.reply.authority.push_back(names.authority());
    turn(found->records);
    append(l.reply.answers, std::move(found->records));
    l.reply.additional = std::move(found->additional);
    if (!found->alias)
      return;
    asked.about = std::move(*found->alias);
  }
  l.reply.answers.clear();
  l.reply.code = rcode::server_failure;
}

std::optional<lookup> resolver::begin(std::string_view bytes, transport over, duration now) {
  if (bytes.size() < header_bytes)
    return std::nullopt;
  auto query = bytes.size() <= longest_datagram ? decode(bytes) : std::nullopt;
  if (!query) // its id and flags, without entries
    query = decode(std::string{bytes.substr(0, 4)} + std::string(header_bytes - 4, '\0'));
  if (!query || query->is_response)
    return std::nullopt;
  auto out = reply_to(std::move(*query), over);
  if (out.reply.code == rcode::no_error)
    resolve(out, now);
  return out;
}

} // namespace troupe::dns
