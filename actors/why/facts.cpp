#include "actors/why/facts.hpp"

#include "config/codec/table.hpp"
#include "config/schema/schema.hpp"

#include <algorithm>
#include <set>

namespace troupe::why {
namespace {

bool covers(const read& r, std::string_view plural, std::string_view ns) {
  return r.plural == plural && r.name.empty() && (r.ns.empty() || r.ns == ns);
}

void hide_values(json& secret) {
  if (!secret.is_object())
    return;
  secret.erase("data");
  secret.erase("stringData");
  if (at(secret, {"metadata", "annotations"}).is_object())
    for (auto& value : secret["metadata"]["annotations"])
      value = hidden_value;
}

} // namespace

std::optional<instant> time_of_event(const json& event) {
  if (auto t = time(event, {"series", "lastObservedTime"}))
    return t;
  if (auto t = time(event, {"lastTimestamp"}))
    return t;
  auto t = time(event, {"eventTime"});
  return t ? t : time(event, {"metadata", "creationTimestamp"});
}

std::string escaped(std::string_view text) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  std::string out;
  for (char c : text) {
    bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9')
                 || std::string_view{"-._~"}.find(c) != std::string_view::npos;
    auto byte = static_cast<unsigned char>(c);
    out += plain ? std::string{c} : std::string{'%', digits[byte >> 4U], digits[byte & 15U]};
  }
  return out;
}

std::string target_of(const read& r, std::string_view next) {
  auto out = r.group.empty() ? "/api/" + r.version : "/apis/" + r.group + "/" + r.version;
  if (!r.ns.empty())
    out += "/namespaces/" + escaped(r.ns);
  out += "/" + r.plural;
  if (!r.name.empty())
    return out + "/" + escaped(r.name);
  out += "?limit=1000";
  if (!r.fields.empty())
    out += "&fieldSelector=" + escaped(r.fields);
  return next.empty() ? out : out + "&continue=" + escaped(next);
}

reply reply_of(const read& r, json body) {
  auto of = text(body, {"kind"});
  bool partial = of.starts_with("PartialObjectMetadata"); // that is no kind of the object's own
  if (!r.name.empty()) {
    if (partial)
      body.erase("kind");
    if (r.of_secrets())
      hide_values(body);
    return {.tree = std::move(body), .refused = std::nullopt};
  }
  auto version = text(body, {"apiVersion"});
  auto items = list(body, {"items"}).empty() ? json::array() : std::move(body["items"]);
  for (auto& item : items) {
    if (r.of_secrets())
      hide_values(item);
    if (partial) {
      item.erase("kind");
    } else if (of.ends_with("List") && !item.contains("kind")) {
      item["kind"] = of.substr(0, of.size() - 4);
      item["apiVersion"] = version;
    }
  }
  return {.tree = std::move(items), .refused = std::nullopt};
}

read read_of(const question& q) {
  return {.group = q.kind.group,
          .version = q.kind.version,
          .plural = q.kind.plural,
          .ns = q.ns,
          .name = q.name,
          .fields = {}};
}

const json* subject_of(const facts& f) {
  auto found = f.replies.find(read_of(f.about));
  return found == f.replies.end() || found->second.refused ? nullptr : &found->second.tree;
}

const json* find(const facts& f, std::string_view plural, std::string_view ns,
                 std::string_view name) {
  if (name.empty())
    return nullptr;
  for (const auto& [r, answered] : f.replies) {
    f.limit.keep();
    if (answered.refused || r.plural != plural)
      continue;
    if (r.name == name && r.ns == ns)
      return &answered.tree;
    if (covers(r, plural, ns))
      for (const auto& item : answered.tree) {
        f.limit.keep();
        if (name_of(item) == name && namespace_of(item) == ns)
          return &item;
      }
  }
  return nullptr;
}

bool knows_all(const facts& f, std::string_view plural, std::string_view ns) {
  return std::any_of(f.replies.begin(), f.replies.end(), [&](const auto& one) {
    return covers(one.first, plural, ns) && one.first.fields.empty() && !one.second.refused;
  });
}

bool is_missing(const facts& f, std::string_view plural, std::string_view ns,
                std::string_view name) {
  if (find(f, plural, ns, name) != nullptr)
    return false;
  return knows_all(f, plural, ns)
         || std::any_of(f.replies.begin(), f.replies.end(), [&](const auto& one) {
              return one.first.plural == plural && one.first.ns == ns && one.first.name == name
                     && one.second.refused && one.second.refused->reason == reason::not_found;
            });
}

std::vector<const json*> all(const facts& f, std::string_view plural, std::string_view ns) {
  std::vector<const json*> out;
  std::set<std::string> seen;
  for (const auto& [r, answered] : f.replies)
    if (r.plural == plural && r.name.empty() && !answered.refused)
      for (const auto& item : answered.tree) {
        f.limit.keep();
        if ((ns.empty() || namespace_of(item) == ns)
            && seen.insert(namespace_of(item) + "/" + name_of(item)).second)
          out.push_back(&item);
      }
  return out;
}

std::vector<owner_link> owners_of(const facts& f, const json& object) {
  std::vector<owner_link> out;
  std::set<const json*> seen{&object};
  for (const auto* here = &object; here != nullptr && out.size() < most_owners;) {
    const auto* owner = controller_of(*here);
    if (owner == nullptr)
      break;
    auto version = text(*owner, {"apiVersion"});
    auto slash = version.find('/');
    auto group = slash == std::string::npos ? std::string{} : version.substr(0, slash);
    const auto* r =
      schema::built_in()->by_kind(group, version.substr(slash + 1), text(*owner, {"kind"}));
    if (r == nullptr)
      break;
    read above{.group = group,
               .version = std::string{r->version},
               .plural = std::string{r->plural},
               .ns = namespace_of(object),
               .name = text(*owner, {"name"})};
    here = find(f, above.plural, above.ns, above.name);
    if (!seen.insert(here).second)
      break;
    out.push_back({std::move(above), here});
  }
  return out;
}

std::vector<const json*> events_of(const facts& f, const json& object) {
  auto uid = text(object, {"metadata", "uid"});
  auto out = all(f, "events", "");
  std::erase_if(out, [&](const json* e) {
    const auto& about = at(*e, {"involvedObject"});
    auto theirs = text(about, {"uid"});
    return text(about, {"name"}) != name_of(object)
           || text(about, {"namespace"}) != namespace_of(object)
           || (text(about, {"kind"}) != text(object, {"kind"}) && !text(object, {"kind"}).empty())
           || (!uid.empty() && !theirs.empty() && theirs != uid && theirs != name_of(object));
  });
  std::stable_sort(out.begin(), out.end(), [](const json* a, const json* b) {
    return time_of_event(*a).value_or(instant{}) > time_of_event(*b).value_or(instant{});
  });
  return out;
}

const json* event_of(const facts& f, const json& object,
                     std::initializer_list<std::string_view> reasons) {
  for (const auto* e : events_of(f, object))
    if (std::find(reasons.begin(), reasons.end(), text(*e, {"reason"})) != reasons.end())
      return e;
  return nullptr;
}

std::string span(const facts& f, std::optional<instant> t) {
  return t ? codec::human_duration(std::max<duration>(f.now - *t, 0s)) : "an unknown time";
}

std::string ago(const facts& f, std::optional<instant> t) { return span(f, t) + " ago"; }

std::string told(const facts& f, const json& event) {
  auto count = std::max(number(event, {"count"}, 1), number(event, {"series", "count"}, 1));
  return "event " + text(event, {"reason"}) + ", " + ago(f, time_of_event(event))
         + (count > 1 ? ", " + std::to_string(count) + " times" : "") + ": "
         + cut(text(event, {"message"}));
}

std::string said(const facts& f, const json& condition) {
  auto why = text(condition, {"reason"});
  auto message = text(condition, {"message"});
  auto since = time(condition, {"lastTransitionTime"});
  return "condition " + text(condition, {"type"}) + " is " + text(condition, {"status"})
         + (since ? " for " + span(f, since) : "") + (why.empty() ? "" : " (" + why + ")")
         + (message.empty() ? "" : ": " + cut(message));
}

} // namespace troupe::why
