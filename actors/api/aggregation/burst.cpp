#include "actors/api/aggregation/burst.hpp"

#include "config/codec/json.hpp"

namespace troupe::aggregation {

http::ongoing collect_burst(outbound::clients& by, const outbound::route& where, http::request what,
                            duration within, std::function<void()> begun, http::client::done then) {
  auto server = by.to(where);
  if (!server) {
    then(server.error());
    return {};
  }
  struct collected {
    std::function<void()> begun;
    http::client::done then;
    int code = 0; // 0: no head yet
    std::string bytes{};
  };
  auto so_far = std::make_shared<collected>(collected{std::move(begun), std::move(then)});
  auto end = [so_far](const result<void>& how) {
    auto tell = std::exchange(so_far->then, nullptr);
    if (tell && so_far->code == 0 && !how)
      tell(how.error());
    else if (tell)
      tell(http::response{.code = so_far->code, .body = share(std::move(so_far->bytes))});
  };
  auto take = [so_far, end](std::string_view piece) {
    so_far->bytes += piece;
    if (so_far->begun && piece.find('\n') != std::string_view::npos)
      std::exchange(so_far->begun, nullptr)();
    auto room = so_far->bytes.size() < codec::max_body_bytes;
    if (!room)
      end({});
    return room;
  };
  what.fields.add("Host", where.authority);
  return (*server)->open(
    std::move(what), within,
    {[so_far](int code, const http::fields&) { so_far->code = code; }, take, end});
}

} // namespace troupe::aggregation
