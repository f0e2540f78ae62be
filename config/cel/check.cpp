// The type of each part of an expression, and with it what the part costs at worst.
#include "config/cel/cost.hpp"
#include "config/cel/passes.hpp"

#include <algorithm>

namespace troupe::cel {
namespace {

bool may_be(const type& t, kind what) { return t.is(what) || t.open(); }

type joined_or_dyn(const type& a, const type& b) {
  return join(a, b).value_or(type{kind::dyn, std::max(a.most, b.most)});
}

class checker {
public:
  checker(const declarations& known, std::string_view source) : known_(known), source_(source) {}

  estimate visit(node& n) {
    if (n.what >= step::bind)
      return scope(n);
    std::vector<type> parts;
    std::vector<std::uint64_t> costs;
    for (auto& part : n.parts) {
      auto one = visit(part);
      parts.push_back(part.if_present ? held_by(part, one.of) : std::move(one.of));
      costs.push_back(one.cost);
    }
    if (n.what == step::choice)
      costs = {costs[0], std::max(costs[1], costs[2])};
    auto out =
      n.what == step::call ? call(n, parts) : estimate{own_type(n, parts), cost_of(n.what)};
    if (n.what == step::select && !n.lenient && may_be(parts[0], kind::optional))
      out.cost = 0;
    for (auto cost : costs)
      out.cost = plus(out.cost, cost);
    return out;
  }

  std::string complaints;

private:
  type refuse(const node& n, const std::string& why) {
    constexpr std::size_t enough = 4000; // bytes
    if (complaints.size() < enough)
      complaints += (complaints.empty() ? "" : "\n") + complaint(source_, n.at, why);
    return {kind::error};
  }
  type mismatch(const node& n, const type& wanted, const type& found) {
    return refuse(n,
                  "expected type '" + to_string(wanted) + "' but found '" + to_string(found) + "'");
  }
  type undeclared(const node& n) {
    return refuse(n, "undeclared reference to '" + n.name + "' (in container '')");
  }
  type unmatched(const node& n, std::span<const type> given) {
    auto said = n.on_receiver ? to_string(given[0]) + ".(" : "(";
    for (const auto& one : given.subspan(n.on_receiver ? 1 : 0))
      said += (said.ends_with('(') ? "" : ", ") + to_string(one);
    return refuse(n, "found no matching overload for '" + n.name + "' applied to '" + said + ")'");
  }
  void need_bool(const node& n, const type& found) {
    if (!may_be(found, kind::boolean))
      mismatch(n, scalar(kind::boolean), found);
  }
  type held_by(const node& n, const type& found) {
    return may_be(found, kind::optional) ? found.inner() : mismatch(n, optional_of({}), found);
  }

  type own_type(const node& n, const std::vector<type>& parts) {
    switch (n.what) {
    case step::constant: return {n.constant.what, size_for_cost(n.constant)};
    case step::variable: return known_.variables[n.place].of;
    case step::local: return locals_[n.place];
    case step::select:
    case step::has:
    case step::index: return access(n, parts);
    case step::all_of:
    case step::any_of:
      for (std::size_t i = 0; i < parts.size(); ++i)
        need_bool(n.parts[i], parts[i]);
      return scalar(kind::boolean);
    case step::choice: {
      auto either = join(parts[1], parts[2]);
      return either && may_be(parts[0], kind::boolean) ? *either : unmatched(n, parts);
    }
    case step::or_else: {
      auto either = join(n.lenient ? parts[0] : parts[0].inner(), parts[1]);
      return either && may_be(parts[0], kind::optional) ? *either : unmatched(n, parts);
    }
    case step::list: return list_of(common(n, parts, 0, 1), parts.size());
    case step::map: return map_of(common(n, parts, 0, 2), common(n, parts, 1, 2), parts.size() / 2);
    case step::object: return object(n, parts);
    default: return undeclared(n);
    }
  }

  /// Of every `stride`th part. Kubernetes wants them alike, but for what is formatted.
  type common(const node& n, const std::vector<type>& parts, std::size_t first,
              std::size_t stride) {
    type out{kind::unset, 0};
    for (auto i = first; i < parts.size(); i += stride) {
      if (known_.spoken == dialect::kubernetes && !n.lenient && !join(out, parts[i]))
        return mismatch(n.parts[i], out, parts[i]);
      out = joined_or_dyn(out, parts[i]);
    }
    return out;
  }

  type object(const node& n, const std::vector<type>& parts) {
    auto patch = n.name == "JSONPatch";
    if (!known_.mutations || !(patch || n.name == "Object" || n.name.starts_with("Object.")))
      return undeclared(n);
    for (std::size_t i = 0; patch && i < parts.size(); i += 2) {
      const std::string name{n.parts[i].constant.text()};
      if (name != "op" && name != "path" && name != "from" && name != "value")
        refuse(n.parts[i], "undefined field '" + name + "'");
      else if (name != "value" && !may_be(parts[i + 1], kind::string))
        mismatch(n.parts[i + 1], {kind::string}, parts[i + 1]);
    }
    return {kind::object, 1, {}, nullptr, n.name};
  }

  type access(const node& n, const std::vector<type>& parts) {
    auto wrapped = parts[0].is(kind::optional);
    auto from = wrapped ? parts[0].inner() : parts[0];
    auto out = from.inner();
    if (n.what != step::index)
      out = field(n, from);
    else if (!from.open() && !(from.is(kind::list) && may_be(parts[1], kind::integer))
             && !(from.is(kind::map) && join(from.parts[0], parts[1])))
      return unmatched(n, parts);
    if (n.what == step::has)
      return scalar(kind::boolean);
    return wrapped || n.lenient ? optional_of(out) : out;
  }

  type field(const node& n, const type& from) {
    if (!may_be(from, kind::map) && !from.is(kind::object))
      return refuse(n, "type '" + to_string(from) + "' does not support field selection");
    if (!from.source)
      return from.inner();
    constexpr std::uint64_t longest_name = 253;
    auto metadata = known_.names_only && !from.source->literal;
    if (metadata && (n.other == "name" || n.other == "generateName"))
      return {kind::string, longest_name};
    constexpr auto embedded_metadata = "metadata"; // its schema may declare more than the names
    const auto* found = from.source->find(n.other);
    if (!found || (metadata && from.name != embedded_metadata))
      return refuse(n, "undefined field '" + n.name + "'");
    auto out = metadata ? type{kind::dyn, longest_name} : type_of(*found->of);
    if (from.source->embedded && !found->of->literal)
      out.name = embedded_metadata;
    return out;
  }

  estimate call(node& n, const std::vector<type>& given) {
    if (overloads_of(n.name).empty())
      return {undeclared(n)};
    estimate out{{kind::unset, 0}};
    std::erase_if(n.overloads, [&](const overload* one) {
      auto gives = applied(*one, given);
      if (gives) {
        out.cost = std::max(out.cost, estimate_call(*one, n, given, *gives));
        out.of = joined_or_dyn(out.of, *gives);
      }
      return !gives;
    });
    return n.overloads.empty() ? estimate{unmatched(n, given)} : out;
  }

  void declare_locals(const node& n, const type& subject) {
    if (n.what < step::all)
      return locals_.push_back(n.what == step::bind ? subject : held_by(n, subject));
    if (!may_be(subject, kind::list) && !subject.is(kind::map))
      refuse(n.parts[0],
             "expression of type '" + to_string(subject)
               + "' cannot be range of a comprehension (must be list, map, or dynamic)");
    if (subject.is(kind::map))
      locals_.push_back(subject.parts[0]);
    else if (!n.other.empty())
      locals_.push_back(subject.open() ? type{} : scalar(kind::integer));
    if (!subject.is(kind::map) || !n.other.empty())
      locals_.push_back(subject.inner());
    // Kubernetes estimates an element of a computed list by the size of `self`
    auto computed = n.parts[0].what == step::call || n.parts[0].what == step::list
                    || n.parts[0].what >= step::bind;
    if (computed && !known_.variables.empty())
      locals_.back().most = std::min(locals_.back().most, known_.variables[0].of.most);
  }

  estimate scope(node& n) {
    auto subject = visit(n.parts[0]);
    declare_locals(n, subject.of);
    estimate condition;
    if (n.parts.size() == 3)
      condition = visit(n.parts[1]);
    need_bool(n.parts[1], condition.of);
    auto body = visit(n.parts.back());
    auto gives = scope_type(n, subject.of, body.of);
    locals_.resize(n.place);
    auto round = plus(plus(condition.cost, body.cost), cost_of_round(n.what));
    auto rounds = times(n.what < step::all ? 1 : subject.of.most, round);
    return {std::move(gives), plus(plus(subject.cost, rounds), cost_of(n.what))};
  }

  type scope_type(const node& n, const type& subject, const type& body) {
    switch (n.what) {
    case step::bind: return body;
    case step::opt_map: return optional_of(body);
    case step::opt_flat_map: return optional_of(held_by(n.parts.back(), body));
    case step::to_list: return list_of(body, subject.most);
    case step::to_map: return map_of(locals_[n.place], body, subject.most);
    case step::sort_by: return list_of(locals_[n.place], subject.most);
    case step::to_entries:
      if (!may_be(body, kind::map))
        return mismatch(n.parts.back(), map_of({}, {}, 0), body);
      return map_of(body.open() ? type{} : body.parts[0], body.inner(), subject.most);
    default: break;
    }
    need_bool(n.parts.back(), body);
    return n.what == step::filter ? list_of(locals_[n.place], subject.most) : scalar(kind::boolean);
  }

  const declarations& known_;
  std::string_view source_;
  std::vector<type> locals_;
};

/// Lists and maps within the arguments of format() may have entries of several types.
void allow_mixed(node& n, bool formatted) {
  if (n.what == step::list || n.what == step::map)
    n.lenient = formatted;
  for (auto& part : n.parts)
    allow_mixed(part, formatted || (n.what == step::call && n.name == "format"));
}

} // namespace

result<estimate> check(node& root, const declarations& known, std::string_view source) {
  allow_mixed(root, false);
  checker types{known, source};
  auto out = types.visit(root);
  if (!types.complaints.empty())
    return failure{reason::invalid, std::move(types.complaints)};
  return out;
}

} // namespace troupe::cel
