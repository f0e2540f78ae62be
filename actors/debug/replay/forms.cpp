#include "actors/debug/replay/forms.hpp"

#include "config/settings/values.hpp"

namespace troupe::debug {
namespace {

template <class Number> Number number_from(const json& text) {
  return json::parse(text.get<std::string>()).get<Number>();
}

/// What all orders have, and `more`; empty members are left out.
json order_form(const char* does, const control::target& at, const json& more) {
  json out{{"do", does},
           {"of", form_of(at.of)},
           {"name", at.ns.empty() ? at.name : at.ns + "/" + at.name}};
  if (!at.uid.empty())
    out["uid"] = at.uid;
  if (at.version)
    out["version"] = raw(*at.version);
  for (const auto& one : more.items())
    if (!one.value().is_null() && one.value() != "")
      out[one.key()] = one.value();
  return out;
}

struct action_form {
  json operator()(const control::create& a) const {
    return order_form("create", {a.of, a.ns, a.name},
                      {{"subresource", a.subresource}, {"body", shown_body(a.body, a.of.plural)}});
  }
  json operator()(const control::patch& a) const {
    constexpr std::array ways{"json", "merge", "strategic", "apply"};
    return order_form("patch", a.at,
                      {{"subresource", a.subresource},
                       {"how", ways.at(static_cast<std::size_t>(a.how))},
                       {"body", shown_body(a.body, a.at.of.plural)}});
  }
  json operator()(const control::replace& a) const {
    return order_form(
      "replace", a.at,
      {{"subresource", a.subresource}, {"body", shown_body(a.body, a.at.of.plural)}});
  }
  json operator()(const control::remove& a) const {
    constexpr std::array ways{"", "background", "foreground", "orphan"};
    return order_form("delete", a.at,
                      {{"how", ways.at(static_cast<std::size_t>(a.propagate))},
                       {"grace", a.grace ? json(*a.grace) : json{}}});
  }
  json operator()(const control::remove_all& a) const {
    return order_form("delete", {a.of, a.ns, "*"}, json::object());
  }
  json operator()(const control::emit& a) const {
    return order_form(a.what == control::emit::kind::warning ? "warn" : "say", a.about,
                      {{"reason", a.reason}, {"message", a.message}});
  }
  json operator()(const control::again& a) const {
    return {{"do", "again"}, {"after", settings::show(a.after)}};
  }
};

} // namespace

json form_of(const control::resource& r) {
  return (r.group.empty() ? "" : r.group + "/") + r.version + "/" + r.plural;
}

control::resource resource_from(const json& form) {
  auto text = form.get<std::string>();
  control::resource out;
  for (auto* part : {&out.plural, &out.version, &out.group}) {
    auto slash = text.rfind('/');
    *part = text.substr(slash + 1);
    text.resize(slash == std::string::npos ? 0 : slash);
  }
  return out;
}

json form_of(const failure& why) {
  json out{{"code", http_code(why.reason)},
           {"reason", status_reason(why.reason)},
           {"message", why.message}};
  for (const auto& c : why.causes)
    out["causes"].push_back({{"field", c.field}, {"type", c.type}, {"message", c.message}});
  return out;
}

failure failure_from(const json& form) {
  failure out{.reason = reason_of(form.at("code"), form.value("reason", "")),
              .message = form.at("message")};
  for (const auto& c : form.value("causes", json::array()))
    out.causes.push_back({c.at("field"), c.at("type"), c.at("message")});
  return out;
}

json form_of(const control::moment& m) {
  json out{{"now", std::to_string(m.now.time_since_epoch().count())},
           {"steady", std::to_string(m.steady.time_since_epoch().count())},
           {"seed", std::to_string(m.seed)}};
  if (m.trouble)
    out["trouble"] = form_of(*m.trouble);
  return out;
}

control::moment moment_from(const json& form) {
  control::moment out{.now = instant{duration{number_from<std::int64_t>(form.at("now"))}},
                      .steady = instant{duration{number_from<std::int64_t>(form.at("steady"))}},
                      .seed = number_from<std::uint64_t>(form.at("seed"))};
  if (form.contains("trouble"))
    out.trouble = failure_from(form["trouble"]);
  return out;
}

json form_of(const control::registration::question& q) {
  return {{"of", form_of(q.of)}, {"namespace", q.ns}, {"name", q.name},  {"uid", q.uid},
          {"review", q.review},  {"about", q.about},  {"scale", q.scale}};
}

json form_of(const std::vector<control::registration::question>& all) {
  auto out = json::array();
  for (const auto& q : all)
    out.push_back(form_of(q));
  return out;
}

control::registration::question question_from(const json& form) {
  return {.of = resource_from(form.at("of")),
          .ns = form.at("namespace"),
          .name = form.at("name"),
          .uid = form.at("uid"),
          .review = form.at("review"),
          .about = form.at("about"),
          .scale = form.at("scale")};
}

json form_of(const control::suspects_note& note) {
  return {{"nodes", note.nodes}, {"suspended", note.suspended}, {"seen", note.seen}};
}

control::suspects_note suspects_from(const json& form) {
  return {.nodes = form.at("nodes").get<control::keys>(),
          .suspended = form.at("suspended"),
          .seen = form.at("seen").get<control::keys>()};
}

json form_of(const collector::custom_kinds_now& kinds) {
  auto out = json::array();
  for (const auto& [name, k] : kinds.kinds)
    out.push_back({{"kind", name.second}, {"of", form_of(k.of)}, {"namespaced", k.namespaced}});
  return out;
}

collector::custom_kinds_now custom_kinds_from(const json& form) {
  collector::custom_kinds_now out;
  for (const auto& k : form) {
    auto of = resource_from(k.at("of"));
    out.kinds[{of.group, k.at("kind").get<std::string>()}] = {of, k.at("namespaced")};
  }
  return out;
}

json form_of(const control::actions& plan) {
  auto out = json::array();
  for (const auto& a : plan)
    out.push_back(std::visit(action_form{}, a));
  return out;
}

} // namespace troupe::debug
