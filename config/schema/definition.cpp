#include "config/schema/definition.hpp"

#include "config/codec/member.hpp"
#include "config/schema/conversion.hpp"
#include "config/schema/sharing.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>
#include <deque>
#include <map>
#include <mutex>
#include <tuple>

namespace troupe::schema {
namespace {

using json = nlohmann::json;

constexpr std::uint16_t all_verbs = verb_get | verb_list | verb_watch | verb_create | verb_update
                                    | verb_patch | verb_delete | verb_deletecollection;
constexpr std::uint16_t part_verbs = verb_get | verb_update | verb_patch;

std::string text(const json& of, const char* key) {
  auto at = of.is_object() ? of.find(key) : of.end();
  return at != of.end() && at->is_string() ? at->get<std::string>() : std::string{};
}
bool flag(const json& of, const char* key) { return codec::member(of, key) == json(true); }
std::vector<std::string> texts(const json& list) {
  return list.is_array() ? list.get<std::vector<std::string>>() : std::vector<std::string>{};
}

/// "stable.example.com", "v1", "CronTab": com.example.stable.v1.CronTab.
std::string type_name(std::string_view group, std::string_view version, std::string_view kind) {
  std::string out;
  while (!group.empty()) {
    auto dot = group.rfind('.');
    out.append(group.substr(dot == group.npos ? 0 : dot + 1)).append(".");
    group = dot == group.npos ? std::string_view{} : group.substr(0, dot);
  }
  return out.append(version).append(".").append(kind);
}

struct version_parts {
  int stage = -1; // 2: v1, 1: beta, 0: alpha; -1: a name of another form
  int major = 0;
  int minor = 0;
};

version_parts parts_of(std::string_view name) {
  auto take = [&](int& to) {
    auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), to);
    if (error != std::errc{} || to < 1)
      return false;
    name.remove_prefix(static_cast<std::size_t>(end - name.data()));
    return true;
  };
  version_parts out;
  if (!name.starts_with('v'))
    return out;
  name.remove_prefix(1);
  if (!take(out.major))
    return out;
  if (name.empty()) {
    out.stage = 2;
    return out;
  }
  int stage = name.starts_with("beta") ? 1 : name.starts_with("alpha") ? 0 : -1;
  if (stage < 0)
    return out;
  name.remove_prefix(stage == 1 ? 4 : 5);
  if (take(out.minor) && name.empty())
    out.stage = stage;
  return out;
}

/// What every custom_kind is: they are made here alone.
struct defined_kind : custom_kind {
  const conversion* converted = nullptr;
  std::weak_ptr<const schema::definition> owner;
};
struct whole_definition : definition {
  std::deque<defined_kind> kinds;
  std::vector<type_ptr> roots;
  conversion converted;
};

/// Makes the kinds of one definition.
class maker {
public:
  maker(const json& crd, const catalog& base, whole_definition& out)
      : crd_(crd)
      , spec_(codec::member(crd, "spec"))
      , out_(out)
      , meta_(*base.definition("io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta"))
      , list_meta_(*base.definition("io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta")) {
    const auto& accepted = codec::member(codec::member(crd, "status"), "acceptedNames");
    names_ = text(accepted, "kind").empty() ? codec::member(spec_, "names") : accepted;
  }

  void make() {
    std::vector<resource*> all;
    resource* stored = nullptr;
    for (const auto& v : codec::member(spec_, "versions")) {
      all.push_back(&make_version(v));
      if (flag(v, "storage"))
        stored = all.back();
      if (flag(v, "served"))
        out_.served.push_back(all.back());
    }
    for (auto* r : all)
      customs_.at(r)->stored = stored ? stored : r;
    if (const auto& hook = codec::member(codec::member(spec_, "conversion"), "webhook");
        hook.is_object()) {
      out_.converted = {.server = std::make_shared<const json>(codec::member(hook, "clientConfig")),
                        .review_version =
                          review_version_of(codec::member(hook, "conversionReviewVersions")),
                        .versions = {all.begin(), all.end()}};
      for (auto& kind : out_.kinds)
        kind.converted = &out_.converted;
    }
    std::sort(out_.served.begin(), out_.served.end(), [](const resource* a, const resource* b) {
      return better_version(a->version, b->version);
    });
  }

private:
  std::string_view keep(std::string s) { return out_.texts.keep(std::move(s)); }

  resource& make_version(const json& v) {
    auto& r = out_.texts.make_resource();
    r.group = keep(text(spec_, "group"));
    r.version = keep(text(v, "name"));
    r.plural = keep(text(codec::member(spec_, "names"), "plural"));
    r.kind = keep(text(names_, "kind"));
    r.singular = keep(text(names_, "singular"));
    r.list_kind = keep(text(names_, "listKind"));
    r.short_names = out_.texts.keep(texts(codec::member(names_, "shortNames")));
    r.categories = out_.texts.keep(texts(codec::member(names_, "categories")));
    r.namespaced = text(spec_, "scope") == "Namespaced";
    r.verbs = all_verbs;
    auto name = type_name(r.group, r.version, r.kind);
    out_.roots.push_back(
      shared_root(codec::member(codec::member(v, "schema"), "openAPIV3Schema"), meta_, name));
    r.of = out_.roots.back().get();
    r.columns = columns_of(v);
    r.subresources = subresources_of(r, codec::member(v, "subresources"));
    r.status_separate = r.find("status") != nullptr;
    if (flag(v, "deprecated")) {
      auto said = text(v, "deprecationWarning");
      r.warning = keep(said.empty() ? deprecation_of(r) : said);
    }
    r.custom = &custom_of(r, v);
    if (flag(v, "served"))
      make_list(r, name);
    return r;
  }

  /// Names the best later version that is served and not deprecated, if there is one.
  std::string deprecation_of(const resource& r) const {
    std::string best{r.version};
    for (const auto& v : codec::member(spec_, "versions"))
      if (flag(v, "served") && !flag(v, "deprecated") && better_version(text(v, "name"), best))
        best = text(v, "name");
    auto kind = " " + std::string{r.kind};
    return r.api_version() + kind + " is deprecated"
           + (best == r.version ? "" : "; use " + std::string{r.group} + "/" + best + kind);
  }

  std::span<const column> columns_of(const json& v) {
    std::vector<column> out{{"Name", "string", "name", 0, "name"}};
    const auto& wanted = codec::member(v, "additionalPrinterColumns");
    if (!wanted.is_array() || wanted.empty())
      out.push_back({"Age", "date", "", 0, "custom(.metadata.creationTimestamp)"});
    else
      for (const auto& c : wanted)
        out.push_back({.title = keep(text(c, "name")),
                       .type = keep(text(c, "type")),
                       .format = keep(text(c, "format")),
                       .priority = c.value("priority", 0),
                       .value = keep("custom(" + text(c, "jsonPath") + ")"),
                       .description = keep(text(c, "description"))});
    return out_.texts.keep(std::move(out));
  }

  std::span<const subresource> subresources_of(const resource& r, const json& given) {
    std::vector<subresource> out;
    if (codec::member(given, "status").is_object())
      out.push_back({"status", r.group, r.version, r.kind, part_verbs});
    if (codec::member(given, "scale").is_object())
      out.push_back({"scale", "autoscaling", "v1", "Scale", part_verbs});
    return out_.texts.keep(std::move(out));
  }

  custom_kind& custom_of(const resource& r, const json& v) {
    auto& out = out_.kinds.emplace_back();
    customs_[&r] = &out;
    const auto& meta = codec::member(crd_, "metadata");
    out.definition = keep(text(meta, "name"));
    out.uid = keep(text(meta, "uid"));
    out.terminating = meta.contains("deletionTimestamp");
    out.first_schema = meta.value("generation", std::int64_t{1}) <= 1;
    std::vector<std::string> fields;
    if (const auto& all = codec::member(v, "selectableFields"); all.is_array())
      for (const auto& f : all)
        if (auto path = text(f, "jsonPath"); path.size() > 1)
          fields.push_back(path.substr(1));
    out.selectable = out_.texts.keep(fields);
    const auto& scale = codec::member(codec::member(v, "subresources"), "scale");
    auto path = [&](const char* key) {
      return out_.texts.keep(member_path(text(scale, key)).value_or(std::vector<std::string>{}));
    };
    out.replicas_path = path("specReplicasPath");
    out.status_replicas_path = path("statusReplicasPath");
    out.selector_path = path("labelSelectorPath");
    return out;
  }

  void make_list(const resource& of, const std::string& name) {
    auto& words = out_.texts.make_type();
    words.what = shape::string;
    auto& items = out_.texts.make_type();
    items.what = shape::array;
    items.element = of.of;
    auto& whole = out_.texts.make_type();
    whole.what = shape::object;
    whole.name = keep(name + "List");
    auto member = [](std::string_view key, const type* t, bool required) {
      field f;
      f.name = key;
      f.of = t;
      f.required = required;
      return f;
    };
    whole.fields =
      out_.texts.keep({member("apiVersion", &words, false), member("items", &items, true),
                       member("kind", &words, false), member("metadata", &list_meta_, false)});
    auto& r = out_.texts.make_resource();
    r.group = of.group;
    r.version = of.version;
    r.kind = of.list_kind;
    r.of = &whole;
    r.custom = of.custom;
    out_.lists.push_back(&r);
  }

  const json& crd_;
  const json& spec_;
  json names_;
  whole_definition& out_;
  const type& meta_;
  const type& list_meta_;
  std::map<const resource*, custom_kind*> customs_;
};

using names = std::tuple<std::string_view, std::string_view, std::string_view>;

class layered_catalog final : public catalog {
public:
  layered_catalog(catalog_ptr base, std::vector<definition_ptr> all)
      : base_(std::move(base)), held_(std::move(all)) {
    for (const auto& d : held_) {
      for (const auto* r : d->served) {
        by_plural_.emplace(names{r->group, r->version, r->plural}, r);
        by_kind_.emplace(names{r->group, r->version, r->kind}, r);
        types_.emplace(r->of->name, r->of);
      }
      for (const auto* r : d->lists) {
        by_kind_.emplace(names{r->group, r->version, r->kind}, r);
        types_.emplace(r->of->name, r->of);
      }
    }
  }

  const resource* find(std::string_view group, std::string_view version,
                       std::string_view plural) const override {
    if (const auto* known = base_->find(group, version, plural))
      return known;
    auto at = by_plural_.find({group, version, plural});
    return at == by_plural_.end() ? nullptr : at->second;
  }
  const resource* by_kind(std::string_view group, std::string_view version,
                          std::string_view kind) const override {
    if (const auto* known = base_->by_kind(group, version, kind))
      return known;
    auto at = by_kind_.find({group, version, kind});
    return at == by_kind_.end() ? nullptr : at->second;
  }
  const type* definition(std::string_view name) const override {
    if (const auto* known = base_->definition(name))
      return known;
    auto at = types_.find(name);
    return at == types_.end() ? nullptr : at->second;
  }
  std::span<const resource* const> resources() const override {
    std::call_once(listing_, [this] { list_all(); });
    return listed_;
  }
  std::span<const type* const> definitions() const override {
    std::call_once(listing_, [this] { list_all(); });
    return defined_;
  }
  const catalog_ptr& base() const { return base_; }

private:
  /// Most catalogs are never asked for it.
  void list_all() const {
    std::vector<const resource*> more;
    for (const auto& d : held_)
      more.insert(more.end(), d->served.begin(), d->served.end());
    std::sort(more.begin(), more.end(), [](const resource* a, const resource* b) {
      if (a->group != b->group)
        return a->group < b->group;
      if (a->version != b->version)
        return better_version(a->version, b->version);
      return a->plural < b->plural;
    });
    listed_.assign(base_->resources().begin(), base_->resources().end());
    listed_.insert(listed_.end(), more.begin(), more.end());
    defined_.assign(base_->definitions().begin(), base_->definitions().end());
    for (const auto& [name, t] : types_)
      defined_.push_back(t);
    std::sort(defined_.begin(), defined_.end(),
              [](const type* a, const type* b) { return a->name < b->name; });
  }

  catalog_ptr base_;
  std::vector<definition_ptr> held_;
  std::map<names, const resource*> by_plural_;
  std::map<names, const resource*> by_kind_;
  std::map<std::string_view, const type*> types_;
  mutable std::once_flag listing_;
  mutable std::vector<const resource*> listed_;
  mutable std::vector<const type*> defined_;
};

} // namespace

bool is_established(const json& crd) {
  const auto& all = codec::member(codec::member(crd, "status"), "conditions");
  return all.is_array() && std::any_of(all.begin(), all.end(), [](const json& c) {
           return text(c, "type") == "Established" && text(c, "status") == "True";
         });
}

definition_ptr compile(const json& crd, const catalog& base) {
  auto out = std::make_shared<whole_definition>();
  maker{crd, base, *out}.make();
  for (auto& kind : out->kinds)
    kind.owner = out;
  return out;
}

const conversion* conversion_of(const resource& of) {
  return of.custom ? static_cast<const defined_kind*>(of.custom)->converted : nullptr;
}

std::string review_version_of(const json& offered) {
  for (const auto& version : offered)
    if (version == "v1" || version == "v1beta1")
      return version.get<std::string>();
  return {};
}

catalog_ptr with_definitions(catalog_ptr base, std::vector<definition_ptr> all) {
  return std::make_shared<const layered_catalog>(std::move(base), std::move(all));
}

catalog_ptr catalog_for(const resource& of, const catalog_ptr& all) {
  const auto* layered = dynamic_cast<const layered_catalog*>(all.get());
  if (!layered)
    return all;
  const auto* kind = static_cast<const defined_kind*>(of.custom);
  return kind ? with_definitions(layered->base(), {kind->owner.lock()}) : layered->base();
}

bool better_version(std::string_view a, std::string_view b) {
  auto x = parts_of(a);
  auto y = parts_of(b);
  if (x.stage < 0 || y.stage < 0)
    return x.stage < 0 && y.stage < 0 ? a < b : y.stage < 0;
  return std::tuple{x.stage, x.major, x.minor} > std::tuple{y.stage, y.major, y.minor};
}

std::optional<std::vector<std::string>> member_path(std::string_view path) {
  std::vector<std::string> out;
  while (!path.empty()) {
    std::string name;
    if (path.starts_with("['") || path.starts_with("[\"")) {
      auto end = path.find(path.substr(1, 1) == "'" ? "']" : "\"]", 2);
      if (end == path.npos)
        return std::nullopt;
      name = path.substr(2, end - 2);
      path.remove_prefix(end + 2);
    } else if (path.starts_with('.')) {
      std::size_t at = 1;
      for (; at < path.size() && path[at] != '.' && path[at] != '['; ++at) {
        if (path[at] == '\\' && at + 1 < path.size())
          ++at;
        name += path[at];
      }
      path.remove_prefix(at);
    } else {
      return std::nullopt;
    }
    if (name.empty() || name.find_first_of("*?@$()") != name.npos)
      return std::nullopt;
    out.push_back(std::move(name));
  }
  return out.empty() ? std::nullopt : std::optional{std::move(out)};
}

} // namespace troupe::schema
