// What the names of an expression stand for.
#include "config/cel/library/functions.hpp"
#include "config/cel/passes.hpp"

#include <algorithm>

namespace troupe::cel {
namespace {

class resolver {
public:
  explicit resolver(const declarations& known) : known_(known) {}

  void visit(node& n) {
    if (n.what >= step::bind)
      return visit_scope(n);
    if (n.what == step::call)
      find_function(n);
    else if (n.what == step::name)
      find_name(n);
    else if (n.what == step::select || n.what == step::has)
      if (auto before = dotted(n.parts[0]); !before.empty())
        find_global(n, before + "." + n.name);
    for (auto& part : n.parts)
      visit(part);
  }

  std::size_t most_locals = 0;

private:
  /// "a.b.c" if the node is that and `a` is no local; else empty.
  std::string dotted(const node& n) const {
    if (n.what == step::name && std::ranges::find(locals_, n.name) == locals_.end())
      return n.name.substr(n.name.starts_with('.') ? 1 : 0);
    auto before = n.what == step::select && !n.lenient ? dotted(n.parts[0]) : "";
    return before.empty() ? before : std::move(before) + "." + n.name;
  }

  void visit_scope(node& n) {
    visit(n.parts[0]);
    n.place = static_cast<std::uint32_t>(locals_.size());
    locals_.push_back(n.name);
    if (!n.other.empty())
      locals_.push_back(n.other);
    most_locals = std::max(most_locals, locals_.size());
    for (auto& part : std::span{n.parts}.subspan(1))
      visit(part);
    locals_.resize(n.place);
  }

  static void find_function(node& n) {
    if (n.on_receiver && n.parts[0].what == step::name)
      if (auto whole = n.parts[0].name + "." + n.name; !overloads_of(whole).empty()) {
        n.name = whole;
        n.on_receiver = false;
        n.parts.erase(n.parts.begin());
      }
    for (const auto& one : overloads_of(n.name))
      if (one.on_receiver == n.on_receiver && one.takes.size() == n.parts.size())
        n.overloads.push_back(&one);
  }

  void find_name(node& n) const {
    auto local = std::find(locals_.rbegin(), locals_.rend(), n.name);
    if (local == locals_.rend())
      return find_global(n, dotted(n));
    n.what = step::local;
    n.place = static_cast<std::uint32_t>(locals_.rend() - local - 1);
  }

  void find_global(node& n, const std::string& name) const {
    const auto& all = known_.variables;
    node found{.at = n.at};
    if (auto at = std::ranges::find(all, name, &variable::name); at != all.end()) {
      found.what = step::variable;
      found.place = static_cast<std::uint32_t>(at - all.begin());
    } else if (auto what = kind_named(name)) {
      found.constant = of_text(name_of(*what), kind::type);
    } else {
      return;
    }
    if (n.what == step::has) {
      found = {.at = n.at, .constant = of_bool(true)};
    } else if (n.lenient) {
      found = node{.what = step::call, .at = n.at, .name = "optional.of", .parts = {found}};
      find_function(found);
    }
    found.if_present = n.if_present;
    n = std::move(found);
  }

  const declarations& known_;
  std::vector<std::string> locals_;
};

} // namespace

std::size_t resolve(node& root, const declarations& known) {
  resolver names{known};
  names.visit(root);
  return names.most_locals;
}

} // namespace troupe::cel
