#include "actors/api/pipeline/calls.hpp"

#include "actors/api/rules/checks.hpp"
#include "config/codec/json.hpp"

#include <algorithm>

namespace troupe::pipeline {

std::string call::review(std::string uid) {
  uid_ = std::move(uid);
  auto out = R"({"kind":")" + asked_.kind + R"(","apiVersion":")" + asked_.api_version
             + R"(","request":{"uid":")" + uid_ + "\",";
  out.append(asked_.request, 1).append("}");
  return out;
}

result<nlohmann::json> call::read(std::string_view body) const {
  constexpr std::size_t most_quoted = 100; // bytes
  auto wrong = [](const std::string& why) {
    return failure{.message = "received invalid webhook response: " + why};
  };
  auto tree = codec::read_json(body);
  if (!tree)
    return wrong(tree.error().message);
  const auto& response = rules::member(*tree, "response");
  if (!response.is_object())
    return wrong("webhook response was absent");
  if (asked_.api_version.ends_with("/v1")) { // v1beta1 never demanded these
    if (rules::member(*tree, "apiVersion") != asked_.api_version
        || rules::member(*tree, "kind") != asked_.kind)
      return wrong("expected webhook response of " + asked_.api_version + ", Kind=" + asked_.kind);
    if (auto uid = rules::text_of(response, "uid"); uid != uid_)
      return wrong("expected response.uid=\"" + uid_ + "\", got \"" + uid.substr(0, most_quoted)
                   + "\"");
  }
  return std::move((*tree)["response"]);
}

void call::hear(const result<std::string_view>& body) {
  if (body)
    said_ = read(*body);
  else
    said_ = body.error();
}

void outcalls::begin_run() {
  earlier_ = std::exchange(used_, {});
  hoped_.clear();
  failed_.reset();
}

std::vector<call_ptr> outcalls::ask(std::vector<question> all) {
  if (all.empty())
    return {};
  hoped_.clear(); // a second want of answers cannot be made good
  if (waits() || failed_)
    return {};
  std::vector<call_ptr> out;
  for (auto& one : all) {
    const key which{one.whom, one.request};
    used_.insert(earlier_.extract(which));
    if (auto known = used_.find(which); known != used_.end()) {
      out.push_back(known->second);
      continue;
    }
    const auto& made = open_.emplace_back(std::make_shared<call>(std::move(one)));
    used_.emplace(key{made->asked().whom, made->asked().request}, made);
    out.push_back(made);
  }
  if (!waits())
    return out;
  if (std::ranges::all_of(out, [](const call_ptr& c) { return c->asked().changes_nothing; }))
    hoped_ = std::move(out);
  return {};
}

std::optional<step> outcalls::take_confirmed() {
  auto as_hoped = [](const call_ptr& c) {
    return c->said() && c->asked().changes_nothing(*c->said());
  };
  if (!std::ranges::all_of(hoped_, as_hoped))
    put_by_.reset();
  return std::exchange(put_by_, std::nullopt);
}

void outcalls::fail(failure why) {
  hoped_.clear();
  if (!failed_ && !waits())
    failed_ = std::move(why);
}

failure unanswered() { return {.message = "a webhook has not been asked"}; }

} // namespace troupe::pipeline
