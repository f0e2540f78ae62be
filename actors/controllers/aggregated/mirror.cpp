#include "actors/controllers/aggregated/mirror.hpp"

#include "config/api/views/reader.hpp"
#include "config/codec/dom.hpp"

#include <charconv>

namespace troupe::aggregated {
namespace {

using views::reader;
using change = api::event::kind;

constexpr std::uint64_t page_objects = 500;
constexpr std::size_t most_objects = 1'000'000;
constexpr duration between_watches = 100ms;
constexpr duration between_empty_answers = 1s;
constexpr duration between_lists = 3s;

failure nonsense(const char* what) { return {.reason = reason::bad_request, .message = what}; }

revision number_in(std::string_view text) {
  std::uint64_t out = 0;
  const auto* end = text.data() + text.size();
  return revision{std::from_chars(text.data(), end, out).ptr == end ? out : 0};
}

result<api::object_ptr> object_in(reader item) {
  auto meta = item["metadata"];
  if (meta["name"].view().empty())
    return nonsense("an object has no name");
  auto body = R"({"apiVersion":"","kind":")" + std::string{mirrored_kind}
              + R"(","metadata":{"name":)" + meta["name"].raw();
  for (const char* key : {"namespace", "uid", "deletionTimestamp", "finalizers", "ownerReferences"})
    if (auto value = meta[key])
      body.append(",\"").append(key).append("\":").append(value.raw());
  OR_RETURN(auto out,
            api::parse_object(share(body + "}}"), number_in(meta["resourceVersion"].view())));
  return std::make_shared<const api::object>(std::move(out));
}

} // namespace

result<page> read_page(std::string_view body) {
  codec::dom_reader parser; // the thread's own would stay as large as the largest list
  OR_RETURN(auto parsed, parser.read_own(body, 0));
  const reader root{parsed};
  if (!root["items"] && !root["kind"].view().ends_with("List"))
    return nonsense("not a list");
  page out{{}, root["metadata"]["resourceVersion"].text(), root["metadata"]["continue"].text()};
  std::vector<reader> items;
  root["items"].each([&](reader item) { items.push_back(item); });
  for (auto item : items) {
    OR_RETURN(auto o, object_in(item));
    out.objects.push_back(std::move(o));
  }
  return out;
}

api::request mirror::question() const {
  using form = enum api::wanted::transform;
  return {
    .verb = watching_ ? api::verb::watch : api::verb::list,
    .group = of_.group,
    .version = of_.version,
    .resource = of_.plural,
    .options = {.limit = watching_ ? 0 : page_objects, .next = position_},
    .answer = {.transform = watching_ ? form::partial_metadata : form::partial_metadata_list}};
}

void mirror::put(const api::object_ptr& o, news& out) {
  auto& had = known_[{o->meta.ns, o->meta.name}];
  if (had && had->meta == o->meta)
    return;
  if (had && had->meta.version >= o->meta.version) // a cache would take it for old news
    out.events.push_back({change::deleted, had, {}});
  out.events.push_back({change::added, o, {}});
  had = o;
}

result<void> mirror::hear_page(std::string_view body, news& out) {
  OR_RETURN(auto part, read_page(body));
  auto before = listed_.size();
  for (const auto& o : part.objects)
    listed_[{o->meta.ns, o->meta.name}] = o;
  if (listed_.size() > most_objects)
    return nonsense("too many objects");
  position_ = part.next;
  if (!position_.empty()) {
    out.pause = listed_.size() > before ? duration{} : between_empty_answers;
    return {};
  }
  for (const auto& [key, o] : known_)
    if (!listed_.contains(key))
      out.events.push_back({change::deleted, o, {}});
  std::erase_if(known_, [&](const auto& one) { return !listed_.contains(one.first); });
  for (const auto& [key, o] : std::exchange(listed_, {}))
    put(o, out);
  tried_ = true;
  position_ = part.version;
  watching_ = !position_.empty();
  out.pause = watching_ ? duration{} : between_lists;
  return {};
}

result<void> mirror::hear_changes(std::string_view lines, news& out) {
  const auto from = position_;
  bool any = false;
  // what stands behind the last line was cut off, and comes again
  for (auto end = lines.find('\n'); end != std::string_view::npos; end = lines.find('\n')) {
    OR_RETURN(auto event, reader::of(lines.substr(0, end)));
    lines.remove_prefix(end + 1);
    auto type = event["type"].view();
    position_ = event["object"]["metadata"]["resourceVersion"].text();
    if (type == "ERROR" || position_.empty() || known_.size() > most_objects)
      return nonsense("the watch cannot go on");
    if (type == "BOOKMARK")
      continue;
    any = true;
    OR_RETURN(auto o, object_in(event["object"]));
    if (type != "DELETED")
      put(o, out);
    else if (known_.erase({o->meta.ns, o->meta.name}) > 0)
      out.events.push_back({change::deleted, o, {}});
  }
  if (position_ == from && (any || !lines.empty()))
    return nonsense("the watch does not get on");
  out.pause = any ? between_watches : between_empty_answers;
  return {};
}

mirror::news mirror::hear(const result<shared_bytes>& answer) {
  news out;
  if (answer && (watching_ ? hear_changes(**answer, out) : hear_page(**answer, out)))
    return out;
  listed_.clear();
  position_.clear();
  watching_ = false;
  tried_ = true;
  out.pause = between_lists;
  return out;
}

std::vector<api::event> mirror::whole() const {
  std::vector<api::event> out;
  out.reserve(known_.size());
  for (const auto& [key, o] : known_)
    out.push_back({change::added, o, {}});
  return out;
}

} // namespace troupe::aggregated
