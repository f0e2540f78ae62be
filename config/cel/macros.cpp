// Calls that are no functions: their arguments are names, or are not always evaluated.
#include "config/cel/syntax.hpp"

#include <array>

namespace troupe::cel {
namespace {

struct macro {
  std::string_view name;
  step what;
  std::size_t locals;
  bool may_filter = false;
};

constexpr auto macros = std::to_array<macro>({
  {"all", step::all, 1},
  {"all", step::all, 2},
  {"exists", step::exists, 1},
  {"exists", step::exists, 2},
  {"exists_one", step::exists_one, 1},
  {"exists_one", step::exists_one, 2},
  {"existsOne", step::exists_one, 1},
  {"existsOne", step::exists_one, 2},
  {"filter", step::filter, 1},
  {"map", step::to_list, 1, true},
  {"transformList", step::to_list, 2, true},
  {"transformMap", step::to_map, 2, true},
  {"transformMapEntry", step::to_entries, 2, true},
  {"sortBy", step::sort_by, 1},
  {"optMap", step::opt_map, 1},
  {"optFlatMap", step::opt_flat_map, 1},
});

/// Takes the first argument away.
std::string take_local(node& call) {
  auto local = std::move(call.parts[1]);
  if (local.what != step::name || local.name.starts_with('.'))
    throw syntax_error{local.at, "argument must be a simple name"};
  call.parts.erase(call.parts.begin() + 1);
  return local.name;
}

bool is_on(const node& call, std::string_view receiver) {
  return call.parts[0].what == step::name && call.parts[0].name == receiver;
}

/// math.greatest(a, b) is math.greatest([dyn(a), dyn(b)]).
void gather_arguments(node& call) {
  node all{.what = step::list, .at = call.at};
  for (std::size_t i = 1; i < call.parts.size(); ++i) {
    all.parts.push_back({.what = step::call, .at = call.at, .name = "dyn"});
    all.parts.back().parts.push_back(std::move(call.parts[i]));
  }
  call.parts.resize(1);
  call.parts.push_back(std::move(all));
  call.height += 2;
}

void expand_loop(node& call) {
  auto count = call.parts.size() - 1;
  for (const auto& m : macros)
    if (m.name == call.name && (count == m.locals + 1 || (m.may_filter && count == m.locals + 2))) {
      call.what = m.what;
      call.name = take_local(call);
      if (m.locals == 2)
        call.other = take_local(call);
      if (call.name == call.other)
        throw syntax_error{call.at, "duplicate variable name: " + call.name};
      return;
    }
}

} // namespace

node expanded(node call) {
  if (!call.on_receiver) {
    if (call.name != "has" || call.parts.size() != 1)
      return call;
    auto field = std::move(call.parts[0]);
    if (field.what != step::select || field.lenient)
      throw syntax_error{field.at, "invalid argument to has() macro"};
    field.what = step::has;
    return field;
  }
  auto count = call.parts.size() - 1;
  if (is_on(call, "cel") && call.name == "bind" && count == 3) {
    call.what = step::bind;
    call.name = take_local(call);
    call.parts.erase(call.parts.begin());
  } else if (is_on(call, "math") && (call.name == "greatest" || call.name == "least")) {
    if (count > 1)
      gather_arguments(call);
  } else if ((call.name == "or" || call.name == "orValue") && count == 1) {
    call.what = step::or_else;
    call.lenient = call.name == "or";
  } else {
    expand_loop(call);
  }
  return call;
}

} // namespace troupe::cel
