// GET of one object and of a collection.
#include "actors/api/pipeline/list.hpp"

#include "actors/api/pipeline/answer.hpp"
#include "actors/api/pipeline/candidates.hpp"
#include "actors/api/pipeline/conversion.hpp"
#include "actors/api/pipeline/definitions.hpp"
#include "config/api/list_options.hpp"
#include "config/api/peek.hpp"
#include "config/pki/jwt.hpp"

namespace troupe::pipeline {
namespace {

/// The token's own words for what is wrong with it.
failure bad_token(std::string_view why) {
  return bad_request("invalid continue token: continue key is not valid" + std::string{why});
}

/// Metadata of one object is wanted of one object, and of many of many.
result<void> check_transform(const context& c, enum api::wanted::transform unfit,
                             std::string_view wanted, std::string_view found) {
  if (c.request.answer.transform != unfit)
    return {};
  return failure{.reason = reason::not_acceptable,
                 .message = "you requested " + std::string{wanted}
                            + ", but the requested object is " + std::string{found}};
}

} // namespace

std::string to_text(const list_token& t) {
  auto at = t.at == revision{} ? std::int64_t{-1} : static_cast<std::int64_t>(raw(t.at));
  json tree{{"v", "meta.k8s.io/v1"}, {"rv", at}, {"start", t.start}, {"seen", t.seen}};
  return pki::base64url(tree.dump());
}

result<list_token> parse_token(std::string_view text) {
  auto bytes = pki::from_base64url(text);
  if (!bytes)
    return bad_token(": illegal base64 data");
  auto tree = json::parse(*bytes, nullptr, false);
  if (!tree.is_object())
    return bad_token(": it is no JSON object");
  if (auto v = tree.value("v", json()); v != "meta.k8s.io/v1")
    return bad_token(": server does not recognize this encoded version "
                     + (v.is_string() ? v.dump() : std::string{"\"\""}));
  auto rv = tree.find("rv");
  auto start = tree.find("start");
  auto seen = tree.value("seen", json(0U));
  auto at = rv != tree.end() && rv->is_number_integer() ? rv->get<std::int64_t>() : 0;
  if (at == 0 || at < -1)
    return bad_token(": incorrect encoded start resourceVersion (version meta.k8s.io/v1)");
  if (start == tree.end() || !start->is_string() || start->get_ref<const std::string&>().empty())
    return bad_token(": encoded start key empty (version meta.k8s.io/v1)");
  if (start->get_ref<const std::string&>().find("..") != std::string::npos
      || !seen.is_number_unsigned())
    return bad_token(": " + start->dump());
  return list_token{.at = static_cast<revision>(at == -1 ? 0U : static_cast<std::uint64_t>(at)),
                    .start = start->get<std::string>(),
                    .seen = seen.get<std::uint64_t>()};
}

result<selection> selection_of(const context& c) {
  selection out;
  OR_RETURN(out.labels, api::parse_label_selector(c.request.options.label_selector));
  OR_RETURN(out.fields, api::parse_field_selector(c.request.options.field_selector));
  CHECK_RETURN(api::check_fields(out.fields, c.of.group, c.of.plural, own_fields(c.of)));
  return out;
}

bool selects(const selection& s, std::string_view body, const schema::resource& of) {
  if (!s.labels.everything() && !s.labels.matches(api::peek_strings(body, {"metadata", "labels"})))
    return false;
  return s.fields.everything() || s.fields.matches(body, of.group, of.plural, own_fields(of));
}

void visit_selected(const context& c, const selection& s, const std::string& prefix,
                    const std::function<bool(const store::record_ptr&)>& visit,
                    const std::string& from) {
  auto sight = sight_of(c.request);
  auto check = [&](const store::record_ptr& record) {
    if (!s.everything()
        && !selects(s, *in_version(store::shared_value(record), c.of, is_outdated(c, *record)),
                    c.of))
      return true;
    return veil_of(record->value) > sight || visit(record);
  };
  const auto* name = s.fields.required("metadata.name");
  if (name && (!c.of.namespaced || !c.request.ns.empty())) { // one key instead of a search
    if (auto record = name->empty() ? nullptr : c.view.get(prefix + *name);
        record && record->key >= from)
      check(record);
    return;
  }
  scan_candidates(c.view, c.of, required_of(c.of, prefix, s.labels, s.fields),
                  {.prefix = prefix, .from = from, .limit = 0}, check);
}

result<freshness> freshness_of(const api::request& r) {
  using kind = freshness::kind;
  const auto& o = r.options;
  if (r.verb == api::verb::get) {
    if (!o.version)
      return freshness{kind::linearizable, {}};
    return *o.version == revision{} ? freshness{kind::any, {}}
                                    : freshness{kind::at_least, *o.version};
  }
  if (r.verb == api::verb::list) {
    CHECK_RETURN(api::check_list_options(o, r.verb));
    if (!o.next.empty()) {
      OR_RETURN(auto token, parse_token(o.next));
      return token.at == revision{} ? freshness{kind::linearizable, {}}
                                    : freshness{kind::exact, token.at};
    }
    if (!o.version)
      return freshness{kind::linearizable, {}};
    if (*o.version == revision{})
      return freshness{kind::any, {}};
    // without a match, a limited list is exact and an unlimited one not older than
    auto exact = o.match == api::version_match::exact
                 || (o.match == api::version_match::unset && o.limit != 0);
    return freshness{exact ? kind::exact : kind::at_least, *o.version};
  }
  if (r.verb == api::verb::watch) {
    CHECK_RETURN(api::check_list_options(o, r.verb));
    if (o.version && *o.version != revision{})
      return freshness{kind::at_least, *o.version};
    return freshness{o.version ? kind::any : kind::linearizable, {}};
  }
  if (r.subresource == "eviction") // relies on there being no budget, which no predicate can say
    return freshness{kind::linearizable, {}};
  return freshness{kind::any, {}};
}

result<step> get_object(context& c) {
  if (c.sub && c.sub->name == "scale")
    return scale_object(c);
  CHECK_RETURN(check_transform(c, api::wanted::transform::partial_metadata_list,
                               "PartialObjectMetadataList",
                               "not a list (" + std::string{c.of.kind} + ")"));
  auto record = c.view.get(c.key());
  if (!record)
    return not_found(c, c.request.name);
  form shown{c.env.catalog, &c.of, c.of.of, c.request.answer, c.env.now};
  auto body = store::shared_value(record);
  if (api::field_selector none; after_webhook(c, none))
    CHECK_RETURN(convert_bodies(*c.env.calls, {&body}, c.of));
  body = in_version(body, version_for(shown), is_outdated(c, *record));
  return step{finished{answer_object(shown, *body, record->modified, 200)}};
}

result<step> list_objects(context& c) {
  const auto& o = c.request.options;
  CHECK_RETURN(check_transform(c, api::wanted::transform::partial_metadata, "PartialObjectMetadata",
                               "a list (" + std::string{c.of.list_kind} + ")"));
  OR_RETURN(auto chosen, selection_of(c));
  OR_RETURN(auto fresh, freshness_of(c.request));
  if (fresh.what == freshness::kind::exact && c.view.at() != fresh.at && c.env.exact != fresh.at)
    return step{need_view{fresh.at}};
  list_token token;
  if (!o.next.empty()) {
    OR_RETURN(token, parse_token(o.next));
  }
  auto prefix = c.prefix();
  form shown{c.env.catalog, &c.of, c.of.of, c.request.answer, c.env.now};
  auto everything = chosen.everything();
  auto later = after_webhook(c, chosen.fields);
  std::vector<list_entry> entries;
  list_head head{.version = fresh.what == freshness::kind::exact ? fresh.at : c.view.at()};
  auto collect = [&](const store::record_ptr& record) {
    if (o.limit != 0 && entries.size() == o.limit) {
      token.start = record->key.substr(prefix.size());
      head.next = "more";
      return false;
    }
    entries.push_back({store::shared_value(record), record->modified});
    return true;
  };
  visit_selected(c, chosen, prefix, collect, token.start.empty() ? "" : prefix + token.start);
  CHECK_RETURN(show_entries(c, version_for(shown), later, entries));
  if (!head.next.empty()) {
    token.at = head.version;
    token.seen += entries.size();
    head.next = to_text(token);
    if (auto all = everything ? c.view.count(prefix) : 0; all > token.seen)
      head.remaining = all - token.seen;
  }
  return step{finished{answer_list(shown, std::move(entries), head)}};
}

} // namespace troupe::pipeline
