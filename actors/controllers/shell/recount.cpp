#include "actors/controllers/shell/recount.hpp"

#include "config/api/selector.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>

namespace troupe::control {
namespace {

revision listed_version(const nlohmann::json& of) {
  auto text = of.value("/metadata/resourceVersion"_json_pointer, "");
  std::uint64_t out = 0;
  std::from_chars(text.data(), text.data() + text.size(), out);
  return revision{out};
}

} // namespace

bool relies_on_count(const actions& plan) {
  return std::any_of(plan.begin(), plan.end(), [](const action& a) {
    const auto* change = std::get_if<patch>(&a);
    return std::holds_alternative<create>(a)
           || (change != nullptr && change->subresource == "status" && change->at.version);
  });
}

std::optional<revision> trusted_from(const cache& known, const registration::count_again& which,
                                     const api::response& listed) {
  auto answer = listed; // a long one comes in pieces
  auto body = api::whole_body(answer);
  auto list = nlohmann::json::parse(body ? *body : "{}", nullptr, false);
  auto selector = api::parse_label_selector(which.selector);
  if (!list.is_object() || !list.contains("items") || !selector)
    return std::nullopt;
  revision newest{};
  std::set<api::object_ptr> there; // held: one that is parsed again has another address
  for (const auto& item : list["items"]) {
    auto o = known.get(which.of, which.ns, item["metadata"].value("name", ""));
    if (!o || o->meta.uid != item["metadata"].value("uid", ""))
      return std::nullopt;
    newest = std::max(newest, listed_version(item));
    there.insert(std::move(o));
  }
  auto read_at = listed_version(list);
  for (const auto& o : known.selected(which.of, which.ns, *selector))
    if (o->meta.version <= read_at && !there.contains(o))
      return std::nullopt;
  return newest;
}

} // namespace troupe::control
