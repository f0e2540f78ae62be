// JSON trees as values, read where they lie; and values as trees.
#include "config/cel/library/shared.hpp"
#include "config/cel/type.hpp"
#include "config/codec/base64.hpp"

#include <nlohmann/json.hpp>

#include <cmath>

namespace troupe::cel {
namespace {

value in_place(kind what, const json& tree, const schema::type* of) {
  auto out = pointing(what, &tree, tree.size());
  out.in_tree = true;
  out.beside = of;
  return out;
}

value formatted(const std::string& text, const schema::type& of, evaluation& run) {
  switch (kind_of(of)) {
  case kind::duration: run.work(text.size()); return read_lenient_duration(text);
  case kind::timestamp:
    run.work(text.size());
    return read_timestamp(of.format == "date" ? text + "T00:00:00Z" : text);
  case kind::bytes: return read_base64(text, run);
  default: return of_text(text);
  }
}

value number_in_tree(const json& tree, const schema::type* of) {
  auto number = tree.get<double>();
  if (of && of->what == schema::shape::number)
    return of_real(number);
  if (tree.is_number_float()) {
    auto whole = of && of->what != schema::shape::any && std::abs(number) < 0x1p63;
    return whole ? of_integer(static_cast<std::int64_t>(number)) : of_real(number);
  }
  auto whole = tree.get<std::int64_t>();
  return tree.is_number_unsigned() && whole < 0 ? of_real(number) : of_integer(whole);
}

const schema::type* type_of_member(const schema::type* of, std::string_view name) {
  if (!of || of->what != schema::shape::object)
    return of ? of->element : nullptr;
  const auto* found = of->find(name);
  return found ? found->of : nullptr;
}

/// Makes a tree of no more than a request could hold.
class tree_writer {
public:
  explicit tree_writer(evaluation& run) : run_(run) {}

  json write(const value& v) {
    const evaluation::descent deeper{run_, 4};
    bytes_ += 4 + (v.is(kind::timestamp) ? 0 : v.size);
    if (bytes_ > 2 * largest_request)
      throw exhausted{"too large"};
    switch (v.what) {
    case kind::null: return nullptr;
    case kind::boolean: return v.is_true();
    case kind::integer: return v.integer;
    case kind::natural: return v.natural;
    case kind::string:
    case kind::duration:
    case kind::timestamp: return plain_text(v);
    case kind::bytes: return codec::to_base64(v.text());
    case kind::list: return write_list(v);
    case kind::map:
    case kind::object: return write_map(v);
    default: break;
    }
    if (!v.is(kind::real) || !std::isfinite(v.real))
      throw exhausted{"no JSON"};
    return v.real;
  }

private:
  json write_list(const value& list) {
    auto out = json::array();
    for (const auto& one : elements(list, run_))
      out.push_back(write(one));
    return out;
  }
  json write_map(const value& map) {
    auto out = json::object();
    for (const auto& one : entries(map, run_)) {
      bytes_ += one.key.size;
      out[plain_text(one.key)] = write(one.mapped);
    }
    return out;
  }

  evaluation& run_;
  std::uint64_t bytes_ = 0;
};

} // namespace

value of_tree(const json& tree, const schema::type* of, evaluation& run) {
  if (const auto* text = tree.get_ptr<const std::string*>())
    return of && !of->format.empty() ? formatted(*text, *of, run) : of_text(*text);
  if (tree.is_object())
    return in_place(of && of->what == schema::shape::object ? kind::object : kind::map, tree, of);
  if (tree.is_array())
    return in_place(kind::list, tree, of);
  if (tree.is_number())
    return number_in_tree(tree, of);
  return tree.is_boolean() ? of_bool(tree.get<bool>()) : value{};
}

std::optional<json> to_tree(const value& v, evaluation& run) {
  try {
    return std::optional<json>{std::in_place, tree_writer{run}.write(v)};
  } catch (const exhausted&) {
    return std::nullopt;
  }
}

value element(const value& list, std::size_t index, evaluation& run) {
  if (!list.in_tree)
    return static_cast<const value*>(list.held)[index];
  const auto* of = list.tree_type();
  return of_tree(list.as<json>()[index], of ? of->element : nullptr, run);
}

std::span<const value> elements(const value& list, evaluation& run) {
  run.work(list.size);
  if (!list.in_tree)
    return {static_cast<const value*>(list.held), list.size};
  auto out = run.make<value>(list.size);
  for (std::size_t i = 0; i < out.size(); ++i)
    out[i] = element(list, i, run);
  return out;
}

std::span<const entry> entries(const value& map, evaluation& run) {
  if (!map.in_tree)
    return {static_cast<const entry*>(map.held), map.size};
  auto out = run.make<entry>(map.size);
  auto next = out.begin();
  for (const auto& [name, part] : map.as<json>().get_ref<const json::object_t&>())
    *next++ = {of_text(name), of_tree(part, type_of_member(map.tree_type(), name), run)};
  return out;
}

std::optional<value> member_of_tree(const value& map, std::string_view name, evaluation& run) {
  const auto& all = map.as<json>().get_ref<const json::object_t&>();
  auto at = all.find(name);
  if (at == all.end() || (map.is(kind::object) && at->second.is_null()))
    return std::nullopt;
  return of_tree(at->second, type_of_member(map.tree_type(), name), run);
}

} // namespace troupe::cel
