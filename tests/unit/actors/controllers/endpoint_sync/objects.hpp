// Objects of the namespace "ns", whose uid is their name.
#pragma once

#include "actors/controllers/endpoint_sync/question.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

namespace troupe::endpoint_sync {

using nlohmann::json;

/// `owner`: KIND/NAME, or empty.
inline api::object_ptr object_of(const char* kind, const std::string& name, revision version,
                                 const std::string& owner, json rest) {
  rest["apiVersion"] = "v1";
  rest["kind"] = kind;
  rest["metadata"].merge_patch({{"name", name}, {"namespace", "ns"}, {"uid", name}});
  if (const auto slash = owner.find('/'); slash != std::string::npos)
    rest["metadata"]["ownerReferences"] = json::array({{{"apiVersion", "v1"},
                                                        {"kind", owner.substr(0, slash)},
                                                        {"name", owner.substr(slash + 1)},
                                                        {"uid", owner.substr(slash + 1)},
                                                        {"controller", true}}});
  auto made = api::parse_object(share(rest.dump()), version);
  REQUIRE(made.has_value());
  return std::make_shared<const api::object>(std::move(*made));
}

} // namespace troupe::endpoint_sync
