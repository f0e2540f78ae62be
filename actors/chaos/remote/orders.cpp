// The chaos routes, through a master that is sound.
#include "actors/chaos/remote/remote.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <numeric>

namespace troupe::chaos {
namespace {

using nlohmann::json;

constexpr duration survey_within = 3s;
constexpr duration order_within = 10s;
constexpr duration shunned_for = 2s; // a master that failed an order, or whose fault has just ended

json object_in(const result<answer>& said) {
  auto tree = said && said->code == 200 ? json::parse(said->body, nullptr, false) : json{};
  return tree.is_object() ? tree : json::object();
}

then<std::string> without_body(then<void> done) {
  return [tell = std::move(done)](const result<std::string>& r) {
    tell(r ? result<void>{} : r.error());
  };
}

} // namespace

result<picture> remote_world::connect() {
  auto first = await<picture>([this](then<picture> done) { survey(false, std::move(done)); });
  if (first) {
    find_masters();
    return first;
  }
  auto why = first.error();
  const auto server = with_.server.host + ":" + std::to_string(with_.server.port);
  if (why.reason == reason::not_found || why.reason == reason::bad_request)
    return failure{.message = server + " has no chaos routes: it is no Troupe, or an older one"};
  why.message = "list the processes of " + server + ": " + why.message
                + (why.reason == reason::forbidden
                     ? "; examples/chaos/role.yaml has the rights that chaos needs"
                     : "; `troupe status` says whether the cluster runs");
  return why;
}

/// A master counts only if it answers under its own name at its own address.
void remote_world::find_masters() {
  const call status{.target = "/troupe/status", .deadline = 2s};
  const auto told = object_in(await<answer>([&](then<answer> done) { ask(status, done); }));
  std::size_t open = 0;
  for (const auto& m : told.value("masters", json::array())) {
    const auto address = m.value("address", "");
    auto host = address.substr(0, address.rfind(':'));
    std::erase_if(host, [](char c) { return c == '[' || c == ']'; });
    door own{
      .master = m.value("name", ""),
      .client = std::make_shared<http::client>(
        http::client_settings{.host = host, .port = told.value("api_port", with_.server.port)},
        with_.tls, threads_)};
    ++open;
    send(*own.client, request_of(status), status.deadline,
         [this, own, &open](const result<answer>& said) {
           --open;
           if (object_in(said).value("name", "") == own.master)
             doors_.push_back(own);
         });
  }
  run_until([&open] { return open == 0; });
  std::ranges::sort(doors_, {}, &door::master);
}

void remote_world::order(call what, const std::string& victim, bool repeated,
                         then<std::string> done) {
  std::vector<std::size_t> all(doors_.size());
  std::iota(all.begin(), all.end(), 0);
  // The best one last. The kubeconfig's address may lead to a master under a fault.
  std::ranges::stable_sort(all, std::greater{}, [&, at = now()](std::size_t i) {
    const auto& one = doors_[i];
    const bool second_best = what.master.empty() ? one.master == victim : one.master != what.master;
    return std::tuple{one.troubled_until > at, one.master.empty(), second_best};
  });
  try_doors(what, std::move(all), repeated, done);
}

void remote_world::try_doors(const call& what, std::vector<std::size_t> left, bool repeated,
                             const then<std::string>& done) {
  const auto at = left.back();
  left.pop_back();
  send(*doors_[at].client, request_of(what), what.deadline, [=, this](result<answer> r) {
    if (r && r->code < 300)
      return done(std::move(r->body));
    const auto why = r ? failure_of(*r) : r.error();
    const bool undone = why.reason == reason::unavailable;
    if (!r || undone)
      doors_[at].troubled_until = std::max(doors_[at].troubled_until, now() + shunned_for);
    if (!left.empty() && (undone || (repeated && !r)))
      return try_doors(what, left, repeated, done);
    done(why);
  });
}

void remote_world::survey(bool with_actors, then<picture> done) {
  order({.target = std::string{"/troupe/chaos/processes"} + (with_actors ? "?actors=true" : ""),
         .deadline = survey_within},
        {}, true, [tell = std::move(done)](const result<std::string>& body) {
          tell(body ? read_picture(json::parse(*body, nullptr, false)) : body.error());
        });
}

void remote_world::strike(const fault& what, then<void> done) {
  auto note = [this, what, tell = std::move(done)](const result<void>& r) {
    const auto victim = std::ranges::find(doors_, what.process, &door::master);
    if (r && victim != doors_.end() && disables(what))
      victim->troubled_until = std::max(victim->troubled_until, now() + what.lasts + shunned_for);
    tell(r);
  };
  // Where several masters die at once, only the victim itself surely lives to answer.
  const bool at_victim = what.majority && what.kind == fault_kind::kill_process;
  order({.method = "POST",
         .target = "/troupe/chaos/strike",
         .body = json_of(what).dump(-1, ' ', false, json::error_handler_t::replace),
         .master = at_victim ? what.process : "",
         .deadline = order_within},
        what.process, false, without_body(note));
}

void remote_world::heal(then<void> done) {
  order({.method = "POST", .target = "/troupe/chaos/heal", .deadline = order_within}, {}, true,
        without_body(std::move(done)));
}

} // namespace troupe::chaos
