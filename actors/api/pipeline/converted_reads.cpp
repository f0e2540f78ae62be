// Lists and watches of kinds with a conversion webhook: converted first, selected by fields then.
#include "actors/api/pipeline/conversion.hpp"
#include "actors/api/pipeline/definitions.hpp"

#include <algorithm>

namespace troupe::pipeline {
namespace {

bool is_own_field(const api::field_requirement& r) { return !r.field.starts_with("metadata."); }

bool has_fields(const shared_bytes& body, const api::field_selector& wanted,
                const schema::resource& of) {
  return wanted.matches(*body, of.group, of.plural, own_fields(of));
}

/// The objects of an event; null: it has none.
struct event_bodies {
  shared_bytes now;
  shared_bytes before;
};

/// What enters the selection is added, what leaves it is deleted.
std::optional<api::event> selected_event(api::event e, const event_bodies& of,
                                         const watch_plan& plan) {
  if (!of.now || !plan.converted)
    return e;
  auto is = has_fields(of.now, *plan.converted, *plan.of);
  auto was = of.before ? has_fields(of.before, *plan.converted, *plan.of) : is;
  if (!is && !was)
    return std::nullopt;
  if (is != was)
    e.what = is ? api::event::kind::added : api::event::kind::deleted;
  auto object = std::make_shared<api::object>(*e.of);
  object->api_version = plan.of->api_version();
  object->body = is ? of.now : of.before;
  e.of = std::move(object);
  return e;
}

} // namespace

std::optional<api::field_selector> after_webhook(const context& c, api::field_selector& fields) {
  if (!schema::conversion_of(c.of))
    return std::nullopt;
  api::field_selector out;
  std::ranges::copy_if(fields.all, std::back_inserter(out.all), is_own_field);
  std::erase_if(fields.all, is_own_field);
  auto as = c.request.answer.transform;
  auto whole = as == api::wanted::transform::none || as == api::wanted::transform::table;
  return whole || !out.everything() ? std::optional{std::move(out)} : std::nullopt;
}

result<void> show_entries(const context& c, const schema::resource& to,
                          const std::optional<api::field_selector>& later,
                          std::vector<list_entry>& entries) {
  if (later) {
    std::vector<shared_bytes*> bodies;
    bodies.reserve(entries.size());
    for (auto& e : entries)
      bodies.push_back(&e.body);
    CHECK_RETURN(convert_bodies(*c.env.calls, bodies, to));
  }
  auto reshaped = to.custom && !to.custom->first_schema;
  for (auto& e : entries)
    e.body = in_version(e.body, to, reshaped && e.version < c.definition);
  if (later)
    std::erase_if(entries, [&](const list_entry& e) { return !has_fields(e.body, *later, to); });
  return {};
}

result<std::vector<api::event>> convert_events(outcalls& calls, const watch_plan& plan,
                                               const std::vector<stored_event>& all) {
  std::vector<event_bodies> made(all.size());
  std::vector<shared_bytes*> bodies;
  auto add = [&](shared_bytes& place, const api::object_ptr& from) {
    if (!from)
      return;
    place = from->body;
    bodies.push_back(&place);
  };
  for (std::size_t i = 0; i < all.size(); ++i)
    if (all[i].what.what != api::event::kind::bookmark) {
      add(made[i].now, all[i].what.of);
      add(made[i].before, all[i].before);
    }
  CHECK_RETURN(convert_bodies(calls, bodies, *plan.of));
  std::vector<api::event> out;
  for (std::size_t i = 0; i < all.size(); ++i)
    if (auto e = selected_event(all[i].what, made[i], plan))
      out.push_back(std::move(*e));
  return out;
}

} // namespace troupe::pipeline
