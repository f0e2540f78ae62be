#include "netd/dns/wire.hpp"

#include <memory>

// Else ldns defines `bool` itself.
#define HAVE_STDBOOL_H 1
#include <ldns/ldns.h>

namespace troupe::dns {
namespace {

using packet = std::unique_ptr<ldns_pkt, decltype(&ldns_pkt_free)>;
using buffer = std::unique_ptr<ldns_buffer, decltype(&ldns_buffer_free)>;

const std::uint8_t* octets(std::string_view bytes) {
  return reinterpret_cast<const std::uint8_t*>(bytes.data());
}

std::string_view bytes_of(const ldns_rdf* field) {
  return {reinterpret_cast<const char*>(ldns_rdf_data(field)), ldns_rdf_size(field)};
}

name owner_of(const ldns_rr* rr) {
  name out;
  out.reserve(8);
  for (auto rest = bytes_of(ldns_rr_owner(rr)); !rest.empty() && rest.front() != 0;) {
    out.emplace_back(rest.substr(1, static_cast<std::uint8_t>(rest.front())));
    rest.remove_prefix(1 + out.back().size());
  }
  return out;
}

record_type type_of(const ldns_rr* rr) { return static_cast<record_type>(ldns_rr_get_type(rr)); }

std::vector<record> records_of(const ldns_rr_list* list) {
  std::vector<record> out;
  for (std::size_t i = 0; i < ldns_rr_list_rr_count(list); ++i) {
    const auto* rr = ldns_rr_list_rr(list, i);
    if (ldns_rr_get_class(rr) != LDNS_RR_CLASS_IN)
      continue;
    out.push_back({.owner = owner_of(rr), .type = type_of(rr), .ttl = ldns_rr_ttl(rr), .data = {}});
    for (std::size_t field = 0; field < ldns_rr_rd_count(rr); ++field)
      out.back().data += bytes_of(ldns_rr_rdf(rr, field));
  }
  return out;
}

/// ldns reads the entry in its plain form, and so knows which parts it may compress.
void add(ldns_pkt* to, ldns_pkt_section section, const std::string& entry) {
  ldns_rr* rr = nullptr;
  std::size_t at = 0;
  if (ldns_wire2rr(&rr, octets(entry), entry.size(), &at, section) == LDNS_STATUS_OK
      && !ldns_pkt_push_rr(to, section, rr))
    ldns_rr_free(rr);
}

std::string head_of(const name& owner, record_type type, std::uint16_t of_class) {
  return packed(owner) + packed(static_cast<std::uint16_t>(type)) + packed(of_class);
}

void add(ldns_pkt* to, ldns_pkt_section section, const std::vector<record>& records) {
  auto low = [](std::size_t n) { return packed(static_cast<std::uint16_t>(n)); };
  for (const auto& r : records)
    add(to, section,
        head_of(r.owner, r.type, internet_class) + low(r.ttl >> 16U) + low(r.ttl)
          + low(r.data.size()) + r.data);
}

packet packet_of(const message& m) {
  packet out{ldns_pkt_new(), ldns_pkt_free};
  auto* p = out.get();
  auto code = static_cast<unsigned>(m.code);
  ldns_pkt_set_id(p, m.id);
  ldns_pkt_set_opcode(p, static_cast<ldns_pkt_opcode>(m.opcode & 7U));
  ldns_pkt_set_qr(p, m.is_response);
  ldns_pkt_set_ra(p, m.is_response);
  ldns_pkt_set_aa(p, m.authoritative);
  ldns_pkt_set_tc(p, m.truncated);
  ldns_pkt_set_rd(p, m.recursion_desired);
  ldns_pkt_set_cd(p, m.checking_disabled);
  ldns_pkt_set_rcode(p, static_cast<std::uint8_t>(code & 0xfU));
  if (m.edns) {
    ldns_pkt_set_edns_udp_size(p, m.edns->datagram);
    ldns_pkt_set_edns_version(p, m.edns->version);
    ldns_pkt_set_edns_do(p, m.edns->wants_signatures);
    ldns_pkt_set_edns_extended_rcode(p, static_cast<std::uint8_t>(code >> 4U));
  }
  for (const auto& q : m.questions)
    add(p, LDNS_SECTION_QUESTION, head_of(q.about, q.type, q.of_class));
  add(p, LDNS_SECTION_ANSWER, m.answers);
  add(p, LDNS_SECTION_AUTHORITY, m.authority);
  add(p, LDNS_SECTION_ADDITIONAL, m.additional);
  return out;
}

/// Compressing takes longer than all the rest, and is of no use to what fits any datagram.
std::string whole(const message& m) {
  auto p = packet_of(m);
  buffer out{ldns_buffer_new(plain_datagram), ldns_buffer_free};
  ldns_pkt2buffer_wire_compress(out.get(), p.get(), nullptr);
  if (ldns_buffer_position(out.get()) > plain_datagram) {
    ldns_buffer_clear(out.get());
    ldns_pkt2buffer_wire(out.get(), p.get());
  }
  return {reinterpret_cast<const char*>(ldns_buffer_begin(out.get())),
          ldns_buffer_position(out.get())};
}

} // namespace

std::optional<message> decode(std::string_view bytes) {
  ldns_pkt* p = nullptr;
  if (ldns_wire2pkt(&p, octets(bytes), bytes.size()) != LDNS_STATUS_OK)
    return std::nullopt;
  packet owned{p, ldns_pkt_free};
  message out;
  out.id = ldns_pkt_id(p);
  out.opcode = static_cast<std::uint8_t>(ldns_pkt_get_opcode(p));
  out.is_response = ldns_pkt_qr(p);
  out.authoritative = ldns_pkt_aa(p);
  out.truncated = ldns_pkt_tc(p);
  out.recursion_desired = ldns_pkt_rd(p);
  out.checking_disabled = ldns_pkt_cd(p);
  out.code = static_cast<rcode>(ldns_pkt_get_rcode(p) | (ldns_pkt_edns_extended_rcode(p) << 4U));
  if (ldns_pkt_edns(p))
    out.edns = extension{.datagram = ldns_pkt_edns_udp_size(p),
                         .version = ldns_pkt_edns_version(p),
                         .wants_signatures = ldns_pkt_edns_do(p)};
  for (std::size_t i = 0; i < ldns_rr_list_rr_count(ldns_pkt_question(p)); ++i) {
    const auto* rr = ldns_rr_list_rr(ldns_pkt_question(p), i);
    out.questions.push_back({.about = owner_of(rr),
                             .type = type_of(rr),
                             .of_class = static_cast<std::uint16_t>(ldns_rr_get_class(rr))});
  }
  out.answers = records_of(ldns_pkt_answer(p));
  out.authority = records_of(ldns_pkt_authority(p));
  out.additional = records_of(ldns_pkt_additional(p));
  return out;
}

std::string encode(message what, std::size_t limit) {
  auto keep = [&what](std::size_t answers) {
    what.truncated = true;
    what.answers.resize(answers);
    what.authority.clear();
    what.additional.clear();
  };
  constexpr std::size_t shortest_record = 11;
  if (what.answers.size() > limit / shortest_record)
    keep(limit / shortest_record);
  for (;;) {
    auto out = whole(what);
    if (out.size() <= limit)
      return out;
    if (!what.additional.empty())
      what.additional.clear();
    else if (!what.answers.empty() || !what.authority.empty())
      keep(what.answers.size() * limit / out.size());
    else
      return out;
  }
}

} // namespace troupe::dns
