#include "config/codec/json.hpp"

#include "config/codec/dom.hpp"
#include "config/codec/duplicates.hpp"
#include "config/codec/files.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::codec {

using json = nlohmann::json;
namespace dom = simdjson::dom;

namespace {

/// Makes a tree of a valid document and notes the keys that stand twice.
class builder {
public:
  explicit builder(std::vector<std::string>* duplicates)
      : duplicates_(duplicates), notes_(duplicates != nullptr) {}

  json value(dom::element from) {
    json out;
    make(from, [&](auto start) -> json& { return out = json(start); });
    return out;
  }

private:
  /// `place` constructs a value where it is to stay, and gives it: to move one costs as much again.
  template <class Place> void make(dom::element from, Place place) {
    switch (from.type()) {
    case dom::element_type::OBJECT:
      fill(*place(json::value_t::object).template get_ptr<json::object_t*>(),
           from.get_object().value_unsafe());
      break;
    case dom::element_type::ARRAY:
      fill(*place(json::value_t::array).template get_ptr<json::array_t*>(),
           from.get_array().value_unsafe());
      break;
    case dom::element_type::STRING:
      place(json::value_t::string)
        .template get_ptr<std::string*>()
        ->append(from.get_string().value_unsafe());
      break;
    case dom::element_type::INT64: place(from.get_int64().value_unsafe()); break;
    case dom::element_type::UINT64: place(from.get_uint64().value_unsafe()); break;
    case dom::element_type::DOUBLE: place(from.get_double().value_unsafe()); break;
    case dom::element_type::BOOL: place(from.get_bool().value_unsafe()); break;
    case dom::element_type::NULL_VALUE: place(json::value_t::null); break;
    }
  }

  void fill(json::object_t& members, dom::object from) {
    for (auto member : from) {
      auto twice = false;
      if (notes_)
        duplicates_.enter(member.key);
      make(member.value, [&](auto start) -> json& {
        auto had = members.size(); // stored keys are sorted, so the end is most often the place
        auto& made = members.emplace_hint(members.end(), member.key, start)->second;
        twice = members.size() == had;
        return twice ? made = json(start) : made;
      });
      if (twice)
        duplicates_.note();
      if (notes_)
        duplicates_.leave();
    }
  }

  void fill(json::array_t& parts, dom::array from) {
    parts.reserve(from.size());
    for (auto part : from) {
      if (notes_)
        duplicates_.enter(parts.size());
      make(part, [&](auto start) -> json& { return parts.emplace_back(start); });
      if (notes_)
        duplicates_.leave();
    }
  }

  duplicate_keys duplicates_;
  bool notes_;
};

/// The first key that stands twice in one object, or empty.
std::string_view first_duplicate(dom::element of) {
  dom::array list;
  dom::object members;
  if (of.get(list) == simdjson::SUCCESS) {
    for (auto part : list)
      if (auto found = first_duplicate(part); !found.empty())
        return found;
  } else if (of.get(members) == simdjson::SUCCESS) {
    std::vector<std::string_view> keys;
    for (auto [key, part] : members) {
      keys.push_back(key);
      if (auto found = first_duplicate(part); !found.empty())
        return found;
    }
    std::ranges::sort(keys);
    if (auto at = std::ranges::adjacent_find(keys); at != keys.end())
      return at->empty() ? std::string_view("(empty)") : *at;
  }
  return {};
}

} // namespace

result<json> read_json(std::string_view text, std::vector<std::string>* duplicates) {
  dom_reader reader;
  OR_RETURN(auto root, reader.read(text));
  return builder(duplicates).value(root);
}

result<json> read_json_file(std::string_view text, std::size_t lines) {
  dom_reader reader;
  auto root = reader.read_own(text, lines);
  if (!root)
    return root.error();
  return builder(nullptr).value(*root);
}

result<void> validate_json(std::string_view text) {
  dom_reader reader;
  OR_RETURN(auto root, reader.read(text));
  if (auto twice = first_duplicate(root); !twice.empty())
    return failure{reason::bad_request,
                   "the body is not valid: duplicate field \"" + std::string(twice) + "\""};
  return {};
}

bool is_utf8(std::string_view text) { return simdjson::validate_utf8(text.data(), text.size()); }

} // namespace troupe::codec
