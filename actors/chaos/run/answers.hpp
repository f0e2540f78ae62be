// The API's answers as results.
#pragma once

#include "actors/chaos/model/world.hpp"

#include <nlohmann/json.hpp>

namespace troupe::chaos {

/// The body of a success; else a failure with the reason and message of its Status.
inline result<std::string> body_of(result<answer> said) {
  if (!said)
    return said.error();
  if (said->code >= 200 && said->code < 300)
    return std::move(said->body);
  const auto status = nlohmann::json::parse(said->body, nullptr, false);
  return failure{.reason = reason_of(said->code),
                 .message = status.contains("message") && status["message"].is_string()
                              ? status["message"].get<std::string>()
                              : "HTTP code " + std::to_string(said->code)};
}

/// A request that failed so may have been done all the same.
inline bool is_unknown(const failure& why) {
  return why.reason == reason::timeout || why.reason == reason::internal;
}

/// The same request would fail again.
inline bool is_final(const failure& why) {
  return why.reason == reason::forbidden || why.reason == reason::unauthorized
         || why.reason == reason::bad_request || why.reason == reason::invalid;
}

} // namespace troupe::chaos
