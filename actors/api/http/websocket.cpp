#include "actors/api/http/websocket.hpp"

#include "config/codec/base64.hpp"

#include <algorithm>
#include <openssl/evp.h>

namespace troupe::http::websocket {
namespace {

constexpr std::size_t longest_control = 125;

std::string accept_value(std::string_view key) {
  auto text = std::string{key} + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"; // RFC 6455 1.3
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  EVP_Digest(text.data(), text.size(), digest.data(), &size, EVP_sha1(), nullptr);
  return codec::to_base64({reinterpret_cast<const char*>(digest.data()), size});
}

void append_number(std::string& to, std::uint64_t number, int bytes) {
  while (bytes-- > 0)
    to += static_cast<char>(number >> (8 * bytes) & 255U);
}

bool is_control(kind k) { return k == kind::close || k == kind::ping || k == kind::pong; }

bool is_known(kind k) {
  return k == kind::more || k == kind::text || k == kind::binary || is_control(k);
}

} // namespace

bool is_asked(const fields& of) {
  return has_token(of.get("Upgrade"), "websocket") && has_token(of.get("Connection"), "upgrade")
         && of.has("Sec-WebSocket-Key");
}

std::vector<std::string> offered(const fields& of, with what) {
  std::vector<std::string> out;
  for (auto list : of.all("Sec-WebSocket-Protocol"))
    while (!list.empty()) {
      auto end = std::min(list.find(','), list.size());
      auto one = list.substr(0, end);
      list.remove_prefix(std::min(end + 1, list.size()));
      auto from = std::min(one.find_first_not_of(" \t"), one.size());
      one = one.substr(from, one.find_last_not_of(" \t") + 1 - from);
      if (!one.empty() && (what == with::token || !one.starts_with(token_protocol)))
        out.emplace_back(one);
    }
  return out;
}

fields without_token(fields of) {
  constexpr auto name = "Sec-WebSocket-Protocol";
  if (!of.has(name))
    return of;
  std::string left;
  for (const auto& one : offered(of))
    left += (left.empty() ? "" : ", ") + one;
  of.remove(name);
  if (!left.empty())
    of.add(name, std::move(left));
  return of;
}

fields handshake(const fields& asked, std::string_view protocol) {
  fields out{{"Upgrade", "websocket"},
             {"Connection", "Upgrade"},
             {"Sec-WebSocket-Accept", accept_value(asked.get("Sec-WebSocket-Key"))}};
  if (!protocol.empty())
    out.add("Sec-WebSocket-Protocol", std::string{protocol});
  return out;
}

std::string frame(kind what, std::string_view payload) {
  std::string out{static_cast<char>(0x80U | static_cast<unsigned>(what))};
  auto size = payload.size();
  out.reserve(size + 10);
  if (size < 126) {
    out += static_cast<char>(size);
  } else {
    out += static_cast<char>(size < 65536 ? 126 : 127);
    append_number(out, size, size < 65536 ? 2 : 8);
  }
  return out.append(payload);
}

std::string farewell() { return frame(kind::close, {"\x03\xe8", 2}); } // 1000: in order

/// Takes the head apart once it is whole; false when it is none of a client's.
bool reader::read_head() {
  auto byte = [this](std::size_t at) { return static_cast<unsigned char>(head_[at]); };
  auto what = static_cast<kind>(byte(0) & 15U);
  auto size = byte(1) & 127U;
  auto last = (byte(0) & 0x80U) != 0;
  if ((byte(0) & 0x70U) != 0 || (byte(1) & 0x80U) == 0 || !is_known(what))
    return false;
  if (is_control(what) ? !last || size > longest_control
                       : (what == kind::more) == (message_ == kind::more))
    return false; // a part of no message, or a message within another
  auto extra = size == 126 ? 2U : size == 127 ? 8U : 0U;
  if (head_.size() < 6 + extra)
    return true;
  left_ = extra == 0 ? size : 0;
  for (std::size_t i = 0; i < extra; ++i)
    left_ = left_ << 8U | byte(2 + i);
  std::copy_n(head_.end() - 4, 4, mask_.begin());
  head_.clear();
  masked_ = 0;
  in_frame_ = true;
  frame_ = what;
  last_frame_ = last;
  if (!is_control(what) && what != kind::more) {
    message_ = what;
    first_piece_ = true;
  }
  return true;
}

void reader::take_payload(std::string_view& bytes, const std::function<void(const piece&)>& visit) {
  std::string plain{bytes.substr(0, std::min<std::uint64_t>(left_, bytes.size()))};
  bytes.remove_prefix(plain.size());
  left_ -= plain.size();
  for (auto& c : plain)
    c = static_cast<char>(c ^ mask_[masked_++ % 4]);
  in_frame_ = left_ > 0;
  if (is_control(frame_)) {
    whole_ += plain;
    if (in_frame_)
      return;
    visit({.what = frame_, .bytes = whole_, .first = true, .last = true});
    whole_.clear();
    return;
  }
  auto ends = !in_frame_ && last_frame_;
  if (!plain.empty() || ends)
    visit({.what = message_,
           .bytes = plain,
           .first = std::exchange(first_piece_, false),
           .last = ends});
  if (ends)
    message_ = kind::more;
}

bool reader::feed(std::string_view bytes, const std::function<void(const piece&)>& visit) {
  while (!bytes.empty() || (in_frame_ && left_ == 0)) {
    if (in_frame_) {
      take_payload(bytes, visit);
      continue;
    }
    head_ += bytes.front();
    bytes.remove_prefix(1);
    if (head_.size() >= 2 && !read_head())
      return false;
  }
  return true;
}

} // namespace troupe::http::websocket
