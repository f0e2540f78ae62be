#include "actors/why/reader.hpp"

#include "actors/why/intake.hpp"

#include <algorithm>
#include <utility>

namespace troupe::why {
namespace {

constexpr auto too_much_to_read = "there is more of it than one question may read";

/// A server that cannot give the metadata alone may send whole objects, unless they are Secrets.
std::string accept_for(const read& r) {
  if (!r.only_metadata())
    return "application/json";
  return std::string{"application/json;as=PartialObjectMetadata"} + (r.name.empty() ? "List" : "")
         + ";g=meta.k8s.io;v=v1" + (r.of_secrets() ? "" : ",application/json");
}

reply refusal_of(int http_code, const json& status) {
  auto message = text(status, {"message"});
  return {.refused = failure{.reason = http_code < 300 ? reason::internal : reason_of(http_code),
                             .message = message.empty() ? "HTTP code " + std::to_string(http_code)
                                                        : cut(message, longest_line)}};
}

} // namespace

reader::reader(source from, const limits& within)
    : from_(std::move(from)), left_(within), until_(from_.now() + within.time) {}

/// A part stays, so that one huge list does not starve the small reads behind it.
reader::allowance reader::next_allowance() const {
  return {.read = left_.read_bytes / 4 * 3, .held = left_.held_bytes / 4 * 3};
}

reply reader::give_up(std::string why) {
  met_limit_ = true;
  return {.refused = failure{.reason = reason::too_large, .message = std::move(why)}};
}

result<reply> reader::page(const std::string& target, std::string_view accept, allowance& left) {
  if (is_late())
    return give_up("the time for one question was over");
  if (left_.requests == 0)
    return give_up("one question may not make more requests");
  --left_.requests;
  auto got = from_.get(target, accept, left.read);
  if (!got && got.error().reason != reason::too_large)
    return got.error();
  auto fits = got && got->body->size() <= left.read;
  auto spent = fits ? got->body->size() : left.read;
  left.read -= spent;
  left_.read_bytes -= spent;
  if (!fits)
    return give_up(too_much_to_read);
  auto taken = parse_within(*got->body, left.held);
  if (!taken && taken.error().reason == reason::too_large)
    return give_up(too_much_to_read);
  if (!taken || got->http_code >= 300 || !taken->tree.is_object())
    return refusal_of(got->http_code, taken ? taken->tree : json{});
  left.held -= taken->bytes;
  left_.held_bytes -= taken->bytes;
  return reply{.tree = std::move(taken->tree)};
}

result<reply> reader::document(const std::string& target, std::string_view accept) {
  auto left = next_allowance();
  return page(target, accept, left);
}

result<reply> reader::objects(const read& r) {
  auto left = next_allowance();
  auto held_before = left_.held_bytes;
  auto accept = accept_for(r);
  json whole;
  std::string next;
  do {
    OR_RETURN(auto one, page(target_of(r, next), accept, left));
    if (one.refused) {
      left_.held_bytes = held_before;
      return one;
    }
    next = text(one.tree, {"metadata", "continue"});
    if (whole.is_null())
      whole = std::move(one.tree);
    else
      for (auto& item : one.tree["items"])
        whole["items"].push_back(std::move(item));
  } while (r.name.empty() && !next.empty());
  return reply_of(r, std::move(whole));
}

} // namespace troupe::why
