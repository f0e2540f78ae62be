// DNS messages as values (RFC 1035, with EDNS of RFC 6891). wire.hpp reads and writes them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::dns {

/// Labels, the leftmost first; none: the root.
using name = std::vector<std::string>;

/// "web.default.svc", with or without a last dot. Nothing: a label is empty or longer than 63
/// bytes, or the whole is longer than 255.
std::optional<name> parse_name(std::string_view text);
name lowered(name of);
/// `zone` itself or a name below it; letters must be in the same case.
bool is_within(const name& which, const name& zone);
/// As it stands in a record's data.
std::string packed(const name& of);
/// Two bytes, the high one first.
std::string packed(std::uint16_t number);
/// The 4 or 16 bytes of an IP address; empty: the text is none.
std::string packed_address(const std::string& text);

/// Those that mean something here; every other number is passed on as it is.
enum class record_type : std::uint16_t {
  a = 1,
  ns = 2,
  cname = 5,
  soa = 6,
  ptr = 12,
  txt = 16,
  aaaa = 28,
  srv = 33,
  ixfr = 251,
  axfr = 252,
  any = 255,
};

enum class rcode : std::uint16_t {
  no_error = 0,
  format_error = 1,
  server_failure = 2,
  no_such_name = 3,
  not_implemented = 4,
  refused = 5,
  bad_version = 16, // of EDNS
};

inline constexpr std::uint16_t internet_class = 1;

struct question {
  name about;
  record_type type = record_type::a;
  std::uint16_t of_class = internet_class;
  bool operator==(const question&) const = default;
};

/// Of the class Internet.
struct record {
  name owner;
  record_type type = record_type::a;
  std::uint32_t ttl = 0; // seconds
  std::string data;      // as on the wire, names in it not compressed
  bool operator==(const record&) const = default;
};

/// Bytes of a datagram that pass every usual link in one piece.
inline constexpr std::uint16_t safe_datagram = 1232;

struct extension {
  std::uint16_t datagram = safe_datagram; // bytes that the sender takes over UDP
  std::uint8_t version = 0;
  bool wants_signatures = false; // DO
};

struct message {
  std::uint16_t id = 0;
  std::uint8_t opcode = 0; // 0: a query
  bool is_response = false;
  bool authoritative = false;
  bool truncated = false;
  bool recursion_desired = false;
  bool checking_disabled = false;
  rcode code = rcode::no_error;
  std::optional<extension> edns;
  std::vector<question> questions;
  std::vector<record> answers;
  std::vector<record> authority;
  std::vector<record> additional;
};

} // namespace troupe::dns
