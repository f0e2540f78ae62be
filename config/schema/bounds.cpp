// The validation of custom objects.
#include "config/schema/bounds.hpp"

#include "config/schema/walk.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <re2/re2.h>
#include <set>

namespace troupe::schema {
namespace {

using json = nlohmann::json;

std::string shown(const json& value) {
  return value.dump(-1, ' ', false, json::error_handler_t::replace);
}

/// As Go prints a float64: whole numbers without a fraction.
std::string number_text(double number) {
  constexpr double exact = 1e15;
  if (std::floor(number) == number && std::abs(number) < exact)
    return std::to_string(static_cast<std::int64_t>(number));
  return json(number).dump();
}

std::int64_t code_points(const std::string& text) {
  return std::count_if(text.begin(), text.end(),
                       [](char c) { return (static_cast<unsigned char>(c) & 0xc0U) != 0x80U; });
}

bool is_whole(const json& value) {
  return value.is_number_integer()
         || (value.is_number_float() && std::floor(value.get<double>()) == value.get<double>());
}

bool has_literal_type(const type& of, const json& value) {
  if (value.is_null())
    return of.nullable || of.what == shape::any || of.untyped;
  switch (of.what) {
  case shape::any: return true;
  case shape::object: return value.is_object() || of.untyped;
  case shape::map: return value.is_object();
  case shape::array: return value.is_array();
  case shape::integer: return is_whole(value);
  case shape::number: return value.is_number();
  case shape::boolean: return value.is_boolean();
  case shape::int_or_string: return value.is_string() || is_whole(value);
  default: return value.is_string();
  }
}

std::string_view wanted_type(shape what) {
  switch (what) {
  case shape::object:
  case shape::map: return "object";
  case shape::array: return "array";
  case shape::integer: return "integer";
  case shape::number: return "number";
  case shape::boolean: return "boolean";
  case shape::int_or_string: return "integer,string";
  default: return "string";
  }
}

std::string_view given_type(const json& value) {
  return value.is_number_integer() ? std::string_view{"integer"} : value.type_name();
}

std::string indexed(const std::string& path, std::size_t index) {
  return path + "[" + std::to_string(index) + "]";
}

/// The checks of one value against bounds; the parts of a nested schema included.
class bounds_checker {
public:
  explicit bounds_checker(std::vector<cause>& out) : out_(out) {}

  void check(const std::string& path, const bounds& b, const json& value) {
    if (!b.values.empty())
      check_listed(path, b, value);
    if (value.is_number())
      check_number(path, b, value);
    else if (value.is_string())
      check_text(path, b, value);
    else if (value.is_array())
      check_array(path, b, value);
    else if (value.is_object())
      check_object(path, b, value);
    check_alternatives(path, b, value);
  }

private:
  void invalid(const std::string& path, const json& value, const std::string& why) {
    out_.push_back({path, "FieldValueInvalid",
                    "Invalid value: " + shown(value) + ": " + path + " in body " + why});
  }

  void check_listed(const std::string& path, const bounds& b, const json& value) {
    if (std::find(b.values.begin(), b.values.end(), value) != b.values.end())
      return;
    std::string list;
    for (const auto& v : b.values)
      list += (list.empty() ? "" : ", ") + (v.is_string() ? shown(v) : "\"" + shown(v) + "\"");
    out_.push_back({path, "FieldValueNotSupported",
                    "Unsupported value: " + shown(value) + ": supported values: " + list});
  }

  void check_number(const std::string& path, const bounds& b, const json& value) {
    auto number = value.get<double>();
    if (b.maximum && (b.below_maximum ? number >= *b.maximum : number > *b.maximum))
      invalid(path, value,
              (b.below_maximum ? "should be less than " : "should be less than or equal to ")
                + number_text(*b.maximum));
    if (b.minimum && (b.above_minimum ? number <= *b.minimum : number < *b.minimum))
      invalid(path, value,
              (b.above_minimum ? "should be greater than " : "should be greater than or equal to ")
                + number_text(*b.minimum));
    if (b.multiple_of && *b.multiple_of != 0) {
      auto times = number / *b.multiple_of;
      if (std::abs(times - std::round(times)) > 1e-9)
        invalid(path, value, "should be a multiple of " + number_text(*b.multiple_of));
    }
  }

  void check_text(const std::string& path, const bounds& b, const json& value) {
    const auto& text = value.get_ref<const std::string&>();
    if (b.max_length && code_points(text) > *b.max_length)
      out_.push_back({path, "FieldValueTooLong",
                      "Too long: may not be more than " + std::to_string(*b.max_length)
                        + (*b.max_length == 1 ? " character" : " characters")});
    if (b.min_length && code_points(text) < *b.min_length)
      invalid(path, value, "should be at least " + std::to_string(*b.min_length) + " chars long");
    if (b.matches && !re2::RE2::PartialMatch(text, *b.matches))
      invalid(path, value, "should match '" + b.pattern + "'");
    if (!b.format.empty() && !has_format(b.format, text))
      out_.push_back({path, "FieldValueTypeInvalid",
                      "Invalid value: " + shown(value) + ": " + path + " in body must be of type "
                        + b.format + ": " + shown(value)});
  }

  void check_array(const std::string& path, const bounds& b, const json& value) {
    auto count = static_cast<std::int64_t>(value.size());
    if (b.max_items && count > *b.max_items)
      out_.push_back({path, "FieldValueTooMany",
                      "Too many: " + std::to_string(count) + ": must have at most "
                        + std::to_string(*b.max_items) + " items"});
    if (b.min_items && count < *b.min_items)
      invalid(path, value, "should have at least " + std::to_string(*b.min_items) + " items");
    for (const auto& each : b.items)
      for (std::size_t i = 0; i < value.size(); ++i)
        check(indexed(path, i), each, value[i]);
  }

  void check_object(const std::string& path, const bounds& b, const json& value) {
    auto count = static_cast<std::int64_t>(value.size());
    if (b.max_properties && count > *b.max_properties)
      invalid(path, value,
              "should have at most " + std::to_string(*b.max_properties) + " properties");
    if (b.min_properties && count < *b.min_properties)
      invalid(path, value,
              "should have at least " + std::to_string(*b.min_properties) + " properties");
    for (const auto& name : b.required)
      if (!value.contains(name))
        out_.push_back({join_path(path, name), "FieldValueRequired", "Required value"});
    for (const auto& p : b.properties)
      if (auto at = value.find(p.name); at != value.end())
        check(join_path(path, p.name), p.of, *at);
    for (const auto& each : b.others)
      for (const auto& [name, part] : value.items())
        if (std::none_of(b.properties.begin(), b.properties.end(),
                         [&, &key = name](const bounds_of_member& p) { return p.name == key; }))
          check(join_path(path, name), each, part);
  }

  static std::vector<cause> faults(const std::string& path, const bounds& b, const json& value) {
    std::vector<cause> out;
    bounds_checker{out}.check(path, b, value);
    return out;
  }

  /// How many alternatives hold, and what is wrong with the one that comes nearest.
  struct tried {
    std::size_t valid = 0;
    std::vector<cause> nearest;
  };
  static tried try_each(const std::string& path, const std::vector<bounds>& all,
                        const json& value) {
    tried out;
    bool first = true;
    for (const auto& b : all) {
      auto wrong = faults(path, b, value);
      if (wrong.empty())
        ++out.valid;
      else if (std::exchange(first, false) || wrong.size() < out.nearest.size())
        out.nearest = std::move(wrong);
    }
    return out;
  }

  void say(const std::string& path, const std::string& why) {
    out_.push_back({"<nil>", "FieldValueInvalid", "Invalid value: \"\": \"" + path + "\" " + why});
  }
  void add(std::vector<cause> more) {
    out_.insert(out_.end(), std::make_move_iterator(more.begin()),
                std::make_move_iterator(more.end()));
  }

  void check_alternatives(const std::string& path, const bounds& b, const json& value) {
    if (!b.any_of.empty())
      if (auto t = try_each(path, b.any_of, value); t.valid == 0) {
        say(path, "must validate at least one schema (anyOf)");
        add(std::move(t.nearest));
      }
    if (!b.one_of.empty())
      if (auto t = try_each(path, b.one_of, value); t.valid != 1) {
        say(path,
            "must validate one and only one schema (oneOf). Found "
              + (t.valid == 0 ? "none valid" : std::to_string(t.valid) + " valid alternatives"));
        if (t.valid == 0)
          add(std::move(t.nearest));
      }
    std::vector<cause> of_all;
    for (const auto& each : b.all_of) {
      auto wrong = faults(path, each, value);
      of_all.insert(of_all.end(), wrong.begin(), wrong.end());
    }
    if (!of_all.empty()) {
      say(path, "must validate all the schemas (allOf)");
      add(std::move(of_all));
    }
    for (const auto& each : b.none_of)
      if (faults(path, each, value).empty())
        say(path, "must not validate the schema (not)");
  }

  std::vector<cause>& out_;
};

/// An entry of a list of list_kind::map as its keys; defaults stand for absent ones.
json keys_of(const type& list, const json& entry) {
  auto out = json::object();
  for (auto key : list.list_keys) {
    const auto* field = list.element->find(key);
    if (auto at = entry.find(key); at != entry.end())
      out[std::string{key}] = *at;
    else if (field && !field->default_json.empty())
      out[std::string{key}] = json::parse(field->default_json);
  }
  return out;
}

class literal_checker {
public:
  explicit literal_checker(std::size_t limit) : limit_(limit) {}

  void check(const std::string& path, const type& of, const json& value, const json* old) {
    if (found.size() >= limit_ || (old && *old == value))
      return;
    if (!of.literal) { // metadata: what is stored under it is checked by everybody's rules
      for (auto& wrong : check_types(of, value))
        found.push_back({join_path(path, wrong.field), wrong.type, wrong.message});
      return;
    }
    if (!has_literal_type(of, value)) {
      auto given = "\"" + std::string{given_type(value)} + "\"";
      found.push_back({path, "FieldValueTypeInvalid",
                       "Invalid value: " + given + ": " + path + " in body must be of type "
                         + std::string{wanted_type(of.what)} + ": " + given});
      return;
    }
    if (of.within && !value.is_null())
      bounds_checker{found}.check(path, *of.within, value);
    if (old && path.empty()) // an object keeps its name
      std::erase_if(found, [](const cause& c) { return c.field.starts_with("metadata."); });
    if (of.embedded && value.is_object() && !path.empty())
      check_embedded(path, value);
    check_parts(path, of, value, old);
  }

  std::vector<cause> found;

private:
  void check_embedded(const std::string& path, const json& value) {
    for (const char* key : {"apiVersion", "kind"})
      if (value.value(key, json("")) == "")
        found.push_back(
          {join_path(path, key), "FieldValueRequired", "Required value: must not be empty"});
  }

  void check_parts(const std::string& path, const type& of, const json& value, const json* old) {
    auto before = [&](const std::string& key) -> const json* {
      if (!old || !old->is_object())
        return nullptr;
      auto at = old->find(key);
      return at == old->end() ? nullptr : &*at;
    };
    if (of.what == shape::array && value.is_array())
      return check_entries(path, of, value, old);
    if (!value.is_object() || (of.what != shape::object && of.what != shape::map))
      return;
    for (const auto& [key, part] : value.items()) {
      const auto* field = of.what == shape::object ? of.find(key) : nullptr;
      const auto* part_type = of.what == shape::map ? of.element : field ? field->of : nullptr;
      if (part_type && (part_type->literal || !path.empty()))
        check(join_path(path, key), *part_type, part, before(key));
    }
  }

  void check_entries(const std::string& path, const type& of, const json& value, const json* old) {
    std::set<json> seen;
    std::map<json, const json*> before;
    if (of.list == list_kind::map && old && old->is_array())
      for (const auto& entry : *old)
        if (entry.is_object())
          before.emplace(keys_of(of, entry), &entry);
    for (std::size_t i = 0; i < value.size(); ++i) {
      const auto& entry = value[i];
      const json* was = nullptr;
      if (of.list == list_kind::map && entry.is_object()) {
        auto keys = keys_of(of, entry);
        note_twice(indexed(path, i), seen, keys);
        if (auto same = before.find(keys); same != before.end())
          was = same->second;
      } else if (of.list == list_kind::set) {
        note_twice(indexed(path, i), seen, entry);
      }
      check(indexed(path, i), *of.element, entry, was);
    }
  }

  void note_twice(const std::string& path, std::set<json>& seen, const json& what) {
    if (!seen.insert(what).second)
      found.push_back({path, "FieldValueDuplicate", "Duplicate value: " + shown(what)});
  }

  std::size_t limit_;
};

} // namespace

std::vector<cause> check_literal(const type& of, const json& value, const json* old,
                                 std::size_t limit) {
  literal_checker c{limit};
  c.check({}, of, value, old);
  return std::move(c.found);
}

} // namespace troupe::schema
