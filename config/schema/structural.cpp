#include "config/schema/structural.hpp"

#include "config/codec/member.hpp"
#include "config/schema/pattern.hpp"
#include "config/schema/published.hpp"
#include "config/schema/rule_list.hpp"
#include "config/schema/sharing.hpp"

#include <algorithm>
#include <re2/re2.h>
#include <unordered_map>

namespace troupe::schema {
namespace {

using json = nlohmann::json;

bool flag(const json& of, const char* key) { return codec::member(of, key) == json(true); }
std::string text(const json& of, const char* key) {
  const auto& at = codec::member(of, key);
  return at.is_string() ? at.get<std::string>() : std::string{};
}
std::vector<std::string> texts(const json& list) {
  std::vector<std::string> out;
  if (list.is_array())
    for (const auto& t : list)
      if (t.is_string())
        out.push_back(t.get<std::string>());
  return out;
}

std::optional<double> number(const json& of, const char* key) {
  const auto& at = codec::member(of, key);
  return at.is_number() ? std::optional{at.get<double>()} : std::nullopt;
}
std::optional<std::int64_t> count(const json& of, const char* key) {
  const auto& at = codec::member(of, key);
  return at.is_number() ? std::optional{at.get<std::int64_t>()} : std::nullopt;
}

bounds bounds_of(const json& schema, bool nested);

std::vector<bounds> bounds_of_each(const json& list) {
  std::vector<bounds> out;
  if (list.is_array())
    for (const auto& one : list)
      out.push_back(bounds_of(one, true));
  return out;
}

/// Integer and string as the two ways of x-kubernetes-int-or-string: the type says so already.
bool says_int_or_string(const json& any_of) {
  return any_of.is_array() && any_of.size() == 2 && any_of[0] == json{{"type", "integer"}}
         && any_of[1] == json{{"type", "string"}};
}

void read_scalars(const json& schema, bounds& to) {
  to.minimum = number(schema, "minimum");
  to.maximum = number(schema, "maximum");
  to.above_minimum = flag(schema, "exclusiveMinimum");
  to.below_maximum = flag(schema, "exclusiveMaximum");
  to.multiple_of = number(schema, "multipleOf");
  to.min_length = count(schema, "minLength");
  to.max_length = count(schema, "maxLength");
  to.min_items = count(schema, "minItems");
  to.max_items = count(schema, "maxItems");
  to.min_properties = count(schema, "minProperties");
  to.max_properties = count(schema, "maxProperties");
  to.format = text(schema, "format");
  to.pattern = text(schema, "pattern");
  if (!to.pattern.empty()) {
    auto compiled = std::make_shared<const re2::RE2>(re2_form(to.pattern), re2::RE2::Quiet);
    if (compiled->ok())
      to.matches = std::move(compiled);
  }
  if (const auto& values = codec::member(schema, "enum"); values.is_array())
    to.values.assign(values.begin(), values.end());
  to.required = texts(codec::member(schema, "required"));
}

bounds bounds_of(const json& schema, bool nested) {
  bounds out;
  read_scalars(schema, out);
  if (!says_int_or_string(codec::member(schema, "anyOf")))
    out.any_of = bounds_of_each(codec::member(schema, "anyOf"));
  out.all_of = bounds_of_each(codec::member(schema, "allOf"));
  out.one_of = bounds_of_each(codec::member(schema, "oneOf"));
  if (const auto& no = codec::member(schema, "not"); no.is_object())
    out.none_of.push_back(bounds_of(no, true));
  if (!nested)
    return out;
  if (const auto& all = codec::member(schema, "properties"); all.is_object())
    for (const auto& [name, one] : all.items())
      out.properties.push_back({name, bounds_of(one, true)});
  if (const auto& each = codec::member(schema, "items"); each.is_object())
    out.items.push_back(bounds_of(each, true));
  if (const auto& each = codec::member(schema, "additionalProperties"); each.is_object())
    out.others.push_back(bounds_of(each, true));
  return out;
}

bool says_something(const bounds& b) {
  return b.minimum || b.maximum || b.multiple_of || b.min_length || b.max_length || b.min_items
         || b.max_items || b.min_properties || b.max_properties || b.matches || !b.format.empty()
         || !b.values.empty() || !b.required.empty() || !b.all_of.empty() || !b.any_of.empty()
         || !b.one_of.empty() || !b.none_of.empty() || b.rules || !b.properties.empty();
}

std::shared_ptr<const rule_list> rules_of(const json& schema, const type& of) {
  auto out = std::make_shared<rule_list>();
  out->written = codec::member(schema, "x-kubernetes-validations");
  std::copy_if(of.fields.begin(), of.fields.end(), std::back_inserter(out->fields),
               [](const field& f) { return rules_in(*f.of); });
  auto below = !out->fields.empty() || (of.element && rules_in(*of.element));
  return below || !out->written.empty() ? out : nullptr;
}

/// One type for all parts that differ in their descriptions only: generated schemas repeat much.
class part_finder {
public:
  /// `in` null: they are shared with other schemas too.
  part_finder(arena* in, const type& of_metadata) : meta(of_metadata), in_(in) {}

  type_ptr find(const json& schema);

  const type& meta;

private:
  std::string content_of(const json& schema);

  arena* in_;
  std::unordered_map<const json*, type_ptr> by_place_;
  std::unordered_map<std::string, type_ptr> by_content_;
};

/// Makes one type in an arena or a type_home.
template <class Home> class compiler {
public:
  compiler(Home& in, part_finder& parts) : in_(in), parts_(parts) {}

  type& compile(const json& schema, bool root = false) {
    auto& out = in_.make_type();
    out.literal = true;
    out.nullable = flag(schema, "nullable");
    out.preserve_unknown = flag(schema, "x-kubernetes-preserve-unknown-fields");
    out.embedded = flag(schema, "x-kubernetes-embedded-resource");
    out.atomic = text(schema, "x-kubernetes-map-type") == "atomic";
    out.format = in_.keep(text(schema, "format"));
    auto named = text(schema, "type");
    if (named.empty() && flag(schema, "x-kubernetes-int-or-string"))
      out.what = shape::int_or_string;
    else if (named == "object"
             || (named.empty() && codec::member(schema, "properties").is_object()))
      make_object(schema, named.empty(), out);
    else if (named == "array")
      make_array(schema, out);
    else
      out.what = named == "string"    ? shape::string
                 : named == "integer" ? shape::integer
                 : named == "number"  ? shape::number
                 : named == "boolean" ? shape::boolean
                                      : shape::any;
    auto b = bounds_of(schema, false);
    b.rules = rules_of(schema, out);
    if (const auto& meta = codec::member(codec::member(schema, "properties"), "metadata");
        root && meta.contains("properties")) // of name and generateName
      b.properties.push_back({"metadata", bounds_of(meta, true)});
    if (out.embedded && out.what == shape::object)
      complete(out);
    if (says_something(b)) {
      auto& kept = in_.make_bounds();
      kept = std::move(b);
      out.within = &kept;
    }
    return out;
  }

  /// apiVersion, kind and metadata, whatever the schema says of them.
  void complete(type& object) {
    std::vector<field> all(object.fields.begin(), object.fields.end());
    std::erase_if(all, [](const field& f) {
      return f.name == "apiVersion" || f.name == "kind" || f.name == "metadata";
    });
    static const type words{.what = shape::string, .literal = true};
    all.push_back(member("apiVersion", &words));
    all.push_back(member("kind", &words));
    all.push_back(member("metadata", &parts_.meta));
    object.fields = in_.keep(std::move(all));
  }

private:
  const type* shared(const json& schema) {
    if constexpr (std::is_same_v<Home, type_home>)
      return in_.keep(parts_.find(schema));
    else
      return parts_.find(schema).get();
  }

  static field member(std::string_view name, const type* of) {
    field out;
    out.name = name;
    out.of = of;
    out.zero_is_set = true;
    return out;
  }

  void make_object(const json& schema, bool untyped, type& out) {
    const auto& others = codec::member(schema, "additionalProperties");
    const auto& named = codec::member(schema, "properties");
    if (!others.is_null() && !named.is_object()) {
      out.what = shape::map;
      out.element = shared(others);
      return;
    }
    out.what = shape::object;
    out.untyped = untyped;
    auto required = texts(codec::member(schema, "required"));
    std::vector<field> all;
    if (named.is_object())
      for (const auto& [name, one] : named.items()) {
        auto f = member(in_.keep(name), shared(one));
        f.required = std::find(required.begin(), required.end(), name) != required.end();
        if (auto at = one.find("default"); at != one.end() && !at->is_null())
          f.default_json = in_.keep(at->dump());
        all.push_back(f);
      }
    out.fields = in_.keep(std::move(all));
  }

  void make_array(const json& schema, type& out) {
    out.what = shape::array;
    out.element = shared(codec::member(schema, "items"));
    auto kind = text(schema, "x-kubernetes-list-type");
    out.list = kind == "map" ? list_kind::map : kind == "set" ? list_kind::set : list_kind::atomic;
    if (out.list == list_kind::map)
      out.list_keys = in_.keep(texts(codec::member(schema, "x-kubernetes-list-map-keys")));
  }

  Home& in_;
  part_finder& parts_;
};

std::string part_finder::content_of(const json& schema) {
  auto address_of = [](const void* of) {
    return std::string(reinterpret_cast<const char*>(&of), sizeof of);
  };
  auto out = address_of(&meta);
  for (const auto& [key, said] : schema.items())
    if (key == "properties")
      for (const auto& [name, one] : said.items())
        out += std::to_string(name.size()) + ":" + name + address_of(find(one).get());
    else if (key == "items" || key == "additionalProperties")
      out += key + address_of(find(said).get());
    else if (key != "description")
      out += key + said.dump() + ",";
  return out + (schema.contains("properties") ? "{}" : "");
}

type_ptr part_finder::find(const json& schema) {
  auto& known = by_place_[&schema];
  if (known)
    return known;
  auto content = content_of(schema);
  if (!in_)
    return known = shared_type(content, [&](type_home& in) {
             compiler{in, *this}.compile(schema);
           });
  auto& same = by_content_[content];
  if (!same) // the arena owns it
    same = {type_ptr{}, &compiler{*in_, *this}.compile(schema)};
  return known = same;
}

/// The schema as clients read it: with what every object has.
json published(const json& schema) {
  auto out = schema.is_object() ? schema : json::object();
  auto& all = out["properties"];
  if (!all.is_object())
    all = json::object();
  for (const char* name : {"apiVersion", "kind"}) {
    if (!all[name].is_object())
      all[name] = json::object();
    all[name]["type"] = "string";
  }
  all.erase("metadata"); // a reference, which the documents make in their own dialect
  return out;
}

template <class Home>
const type* make_root(Home& in, part_finder parts, const json& schema, std::string_view name) {
  compiler c{in, parts};
  auto& out = c.compile(schema, true);
  if (out.what != shape::object) { // nothing is said of its members
    out.what = shape::object;
    out.untyped = false;
  }
  c.complete(out);
  out.name = in.keep(std::string{name});
  if (!name.empty())
    out.published = in.keep(packed_schema(published(schema).dump()));
  return &out;
}

} // namespace

std::span<const std::string_view> arena::keep(const std::vector<std::string>& texts) {
  auto& out = lists_.emplace_back();
  for (const auto& t : texts)
    out.push_back(keep(t));
  return out;
}
std::span<const field> arena::keep(std::vector<field> fields) {
  std::sort(fields.begin(), fields.end(),
            [](const field& a, const field& b) { return a.name < b.name; });
  return fields_.emplace_back(std::move(fields));
}
std::span<const column> arena::keep(std::vector<column> columns) {
  return columns_.emplace_back(std::move(columns));
}
std::span<const subresource> arena::keep(std::vector<subresource> all) {
  return subresources_.emplace_back(std::move(all));
}

const type* type_of_root(arena& in, const json& schema, const type& meta, std::string_view name) {
  return make_root(in, {&in, meta}, schema, name);
}

type_ptr shared_root(const json& schema, const type& meta, std::string_view name) {
  auto in = std::make_shared<type_home>();
  return {in, make_root(*in, {nullptr, meta}, schema, name)};
}

const type* type_of_part(arena& in, const json& schema, const type& meta) {
  return part_finder{&in, meta}.find(schema).get();
}

} // namespace troupe::schema
