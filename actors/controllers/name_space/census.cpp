#include "actors/controllers/name_space/census.hpp"

#include "actors/controllers/aggregated/mirror.hpp"
#include "actors/controllers/custom_kinds/definition.hpp"
#include "actors/controllers/shell/set_aside.hpp"
#include "config/api/peek.hpp"

#include <algorithm>
#include <deque>

namespace troupe::name_space {
namespace {

/// One census while it is taken: aggregated APIs, definitions, then a list of each kind.
class census_taker : public std::enable_shared_from_this<census_taker> {
public:
  census_taker(census_order order, std::function<void(census_ptr)> then)
      : order_(std::move(order)), then_(std::move(then)) {}

  void begin() {
    step([&] {
      add_built_in();
      aggregated::survey(
        [self = shared_from_this()](api::request r, aggregated::hearer hear) {
          self->ask(std::move(r), std::move(hear));
        },
        [this](const result<aggregated::findings>& found) { surveyed(found); });
    });
  }

private:
  static constexpr std::size_t at_once = 8;
  // Reading so many objects costs about as much as one more request.
  static constexpr std::size_t objects_per_namespace = 8;
  static constexpr std::size_t longest_page = 500;

  void ask(api::request r, aggregated::hearer hear) {
    ++under_way_;
    order_.ask(std::move(r), [self = shared_from_this(),
                              hear = std::move(hear)](const result<shared_bytes>& answer) {
      --self->under_way_;
      self->step([&] { hear(answer); });
    });
  }

  void step(const std::function<void()>& work) {
    if (auto why = control::thrown_by(work))
      found_.failures.push_back("looking for kinds: " + *why);
    while (under_way_ < at_once && !to_ask_.empty()) {
      auto [request, hear] = std::move(to_ask_.front());
      to_ask_.pop_front();
      ask(std::move(request), std::move(hear));
    }
    if (under_way_ == 0 && then_)
      std::exchange(then_, nullptr)(std::make_shared<const census>(std::move(found_)));
  }

  void add_built_in() {
    constexpr auto needed = schema::verb_list | schema::verb_delete;
    std::set<std::pair<std::string_view, std::string_view>> seen;
    const auto catalog = order_.catalog();
    for (const auto* r : catalog->resources())
      if (r->namespaced && (r->verbs & needed) == needed
          && seen.emplace(r->group, r->plural).second)
        look_for({std::string{r->group}, std::string{r->version}, std::string{r->plural}});
  }

  void surveyed(const result<aggregated::findings>& found) {
    if (!found) {
      found_.failures.push_back("listing apiservices: " + found.error().message);
    } else {
      for (const auto& [name, why] : found->silent)
        found_.undiscovered.push_back(std::string{name}.append(": ").append(why));
      for (const auto& k : found->kinds)
        if (k.namespaced)
          found_.kinds.push_back({.of = k.of, .elsewhere = true, .one_by_one = !k.all_at_once});
    }
    to_ask_.emplace_back(list_of(custom_kinds::definitions, ""),
                         [this](const result<shared_bytes>& listed) { sort_out(listed); });
  }

  static result<aggregated::page> page_of(const result<shared_bytes>& listed) {
    if (!listed)
      return listed.error();
    return aggregated::read_page(**listed);
  }

  void sort_out(const result<shared_bytes>& listed) {
    auto all = page_of(listed);
    if (!all) {
      found_.failures.push_back("listing the definitions of custom kinds: " + all.error().message);
      return;
    }
    auto before = std::exchange(*order_.custom, {});
    for (const auto& o : all->objects) {
      auto known = before.extract(o->meta.name);
      if (!known || known.mapped().version != to_string(o->meta.version)) {
        learn(o->meta.name);
        continue;
      }
      if (const auto& of = known.mapped().objects)
        look_for(*of);
      order_.custom->insert(std::move(known));
    }
  }

  void learn(const std::string& name) {
    api::request what;
    what.group = custom_kinds::definitions.group;
    what.version = custom_kinds::definitions.version;
    what.resource = custom_kinds::definitions.plural;
    what.name = name;
    to_ask_.emplace_back(std::move(what), [this, name](const result<shared_bytes>& body) {
      if (!body) {
        if (body.error().reason != reason::not_found)
          found_.failures.push_back("reading the definition " + name + ": " + body.error().message);
        return;
      }
      api::object o;
      o.body = *body;
      auto d = custom_kinds::definition::from(o);
      auto& known = (*order_.custom)[name];
      known = {.version = api::peek_text(*o.body, {"metadata", "resourceVersion"}),
               .objects = d && d->namespaced ? d->objects : std::nullopt};
      if (known.objects)
        look_for(*known.objects);
    });
  }

  /// A list that fails here is made again in each namespace, which then reports it.
  void look_for(const control::resource& of) {
    const auto& wanted = order_.namespaces;
    const bool one = wanted.size() == 1;
    auto what = list_of(of, one ? *wanted.begin() : "");
    what.options.limit = one ? 1 : std::min(longest_page, wanted.size() * objects_per_namespace);
    to_ask_.emplace_back(std::move(what), [this, of, one](const result<shared_bytes>& listed) {
      auto page = page_of(listed);
      census::kind k{.of = of,
                     .anywhere = !page || !page->next.empty() || (one && !page->objects.empty())};
      if (!k.anywhere)
        for (const auto& o : page->objects)
          if (order_.namespaces.contains(o->meta.ns))
            k.in.insert(o->meta.ns);
      if (k.anywhere || !k.in.empty())
        found_.kinds.push_back(std::move(k));
    });
  }

  census_order order_;
  std::function<void(census_ptr)> then_;
  census found_;
  std::deque<std::pair<api::request, aggregated::hearer>> to_ask_;
  std::size_t under_way_ = 0;
};

} // namespace

std::vector<std::size_t> census::kinds_in(const std::string& ns) const {
  std::vector<std::size_t> out;
  for (std::size_t i = 0; i < kinds.size(); ++i)
    if (kinds[i].anywhere || kinds[i].in.contains(ns))
      out.push_back(i);
  return out;
}

void take_census(census_order order, std::function<void(census_ptr)> then) {
  std::make_shared<census_taker>(std::move(order), std::move(then))->begin();
}

api::request list_of(const control::resource& of, const std::string& ns) {
  api::request out;
  out.verb = api::verb::list;
  out.group = of.group;
  out.version = of.version;
  out.resource = of.plural;
  out.ns = ns;
  out.answer.transform = api::wanted::transform::partial_metadata_list;
  return out;
}

} // namespace troupe::name_space
