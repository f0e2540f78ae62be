#include "actors/controllers/aggregated/local.hpp"
#include "actors/controllers/aggregated/mirror.hpp"
#include "actors/controllers/aggregated/survey.hpp"
#include "actors/controllers/collector/inquiry.hpp"
#include "config/base/random.hpp"

#include <doctest/doctest.h>

namespace troupe::aggregated {
namespace {

const control::resource flunders{"a.b", "v1", "flunders"};

api::object_ptr stored(const std::string& meta, const std::string& spec = "{}") {
  auto body = R"({"kind":"K","metadata":{)" + meta + R"(},"spec":)" + spec + "}";
  return std::make_shared<const api::object>(api::parse_object(share(body), revision{1}).value());
}

std::string flunder(const std::string& name, std::uint64_t version) {
  return R"({"metadata":{"name":")" + name + R"(","uid":")" + name + R"(","resourceVersion":")"
         + std::to_string(version) + "\"}}";
}

TEST_CASE("local APIServices: only those that masters made are deleted") {
  const std::string ours = R"("labels":{"kube-aggregator.kubernetes.io/automanaged":"true"})";
  CHECK(std::holds_alternative<control::create>(plan({"v1."}).at(0)));
  CHECK(std::holds_alternative<control::create>(plan({"v1.a.b", true}).at(0)));
  CHECK(std::holds_alternative<control::remove>(plan({"v1.a.b", false, stored(ours)}).at(0)));
  for (const observed& o : {observed{"v1.a.b"},
                            {"v1.apps", false, stored(ours)},
                            {"v1.a.b", true, stored(ours)},
                            {"v1.a.b", false, stored("")},
                            {"v1.a.b", false, stored(ours, R"({"service":{}})")}})
    CHECK(plan(o).empty());
}

TEST_CASE("survey: each kind once, in its best version; who is silent is named") {
  const auto* list = R"({"items":[
    {"spec":{"group":"a.b","version":"v0","service":{},"versionPriority":1}},
    {"spec":{"group":"a.b","version":"v1","service":{},"versionPriority":2}},
    {"spec":{"group":"dead","version":"v1","service":{}}},
    {"spec":{"group":"local","version":"v1"}},
    {"spec":{"group":"custom.metrics.k8s.io","version":"v1","service":{}}}]})";
  const auto* kinds = R"({"resources":[7,{"name":"reviews","verbs":["create"]},
    {"name":"flunders","kind":"Flunder","verbs":["list","delete","watch"]}]})";
  auto ask = [&](const api::request& what, const hearer& then) {
    if (what.path.empty())
      return then(share(list));
    what.path.starts_with("/apis/a.b/") ? then(share(kinds)) : then(failure{.message = "down"});
  };
  findings found;
  survey(ask, [&](const result<findings>& r) { found = r.value(); });
  CHECK(found.kinds == std::vector<kind>{{flunders, "Flunder", false, true, false}});
  CHECK(found.silent == decltype(found.silent){{"v1.dead", "down"}});
}

/// A server with one object on each page. The version of a change is its place in `log`, from 1.
struct model_server {
  std::map<std::string, std::uint64_t> objects;
  std::vector<std::string> log;

  void change(const std::string& name, bool goes) {
    objects[name] = log.size() + 1;
    log.push_back(R"({"object":)" + flunder(name, objects[name])
                  + (goes ? R"(,"type":"DELETED"})" : R"(,"type":"MODIFIED"})") + "\n");
    if (goes)
      objects.erase(name);
  }

  std::string answer(const api::request& what) const {
    const auto& from = what.options.next;
    std::string out;
    if (what.verb == api::verb::watch) {
      for (auto i = std::stoul(from); i < log.size(); ++i)
        out += log[i];
      return out;
    }
    auto version = from.empty() ? std::to_string(log.size()) : from.substr(1);
    auto at = objects.upper_bound(from.substr(0, 1));
    if (at == objects.end())
      return R"({"items":[],"metadata":{"resourceVersion":")" + version + "\"}}";
    return R"({"items":[)" + flunder(at->first, at->second) + R"(],"metadata":{"continue":")"
           + at->first + version + "\"}}";
  }
};

TEST_CASE("mirror: its news add up to the server's objects, through failures and cut answers") {
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    CAPTURE(seed);
    random_source random{seed};
    model_server server;
    mirror copy{flunders};
    std::map<std::string, std::uint64_t> told;
    for (int step = 0; step < 100; ++step) {
      auto calm = step >= 90;
      while (!calm && random.below(2) == 0)
        server.change(std::to_string(random.below(5)), random.below(3) == 0);
      auto said = server.answer(copy.question());
      if (!calm && random.below(5) == 0)
        said.resize(random.below(said.size() + 1));
      auto news = !calm && random.below(20) == 0 ? copy.hear(failure{}) : copy.hear(share(said));
      for (const auto& [what, of, why] : news.events)
        if (what == api::event::kind::deleted)
          told.erase(of->meta.name);
        else // as a cache does
          told[of->meta.name] = std::max(told[of->meta.name], raw(of->meta.version));
    }
    CHECK(told == server.objects);
  }
}

TEST_CASE("inquiry: another server's owner is absent only if its APIService is still there") {
  collector::graph g{[](auto, auto) { return collector::kind_info{flunders}; }};
  collector::inquiry inquiry;
  auto owner = read_page(R"({"items":[)" + flunder("o", 1) + "]}").value().objects.at(0);
  auto child = stored(R"("uid":"c","ownerReferences":[{"uid":"o"}])");
  auto state = [&] { return g.state_of(child->meta, child->meta.owners[0]); };
  auto answer = [&](const control::resource& of, bool yes) {
    auto asked = inquiry.questions(g, [](const auto& same) { return same; }).at(0);
    CHECK(asked.who.of == of);
    inquiry.hear(g, asked, yes);
  };
  inquiry.learn(g, services, stored(R"("name":"v1.a.b","uid":"s")", R"({"service":{}})"), nullptr);
  inquiry.learn(g, flunders, owner, nullptr);
  inquiry.learn(g, control::of::config_maps, child, nullptr);
  inquiry.learn(g, {"a.b", "v1", "twins"}, nullptr, owner);
  CHECK(state() == collector::owner_state::solid);
  inquiry.learn(g, flunders, nullptr, owner);
  CHECK(inquiry.questions(g, [](const auto&) { return std::nullopt; }).empty());
  for (const bool there : {false, true}) {
    answer(flunders, false);
    CHECK(state() == collector::owner_state::unknown);
    answer(services, there);
  }
  CHECK(state() == collector::owner_state::absent);
}

} // namespace
} // namespace troupe::aggregated
