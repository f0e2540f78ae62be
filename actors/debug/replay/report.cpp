#include "actors/debug/replay/report.hpp"

namespace troupe::debug {
namespace {

constexpr std::size_t widest_value = 160;
constexpr std::size_t most_differences = 12; // that are told of one step
constexpr std::string_view margin = "\n         ";

/// Escaped, so that no text of an object steers the terminal.
std::string brief(const json& value) {
  auto text = line_of(value);
  if (value.is_string())
    text = text.substr(1, text.size() - 2);
  return text.size() > widest_value ? text.substr(0, widest_value) + "..." : text;
}

/// Those of the members at these pointers that it has.
std::string words_at(const json& tree, std::initializer_list<const char*> pointers) {
  std::string out;
  for (const auto* one : pointers)
    if (json::json_pointer at{one}; tree.contains(at) && tree[at] != "")
      out += (out.empty() ? "" : " ") + brief(tree[at]);
  return out;
}

/// An order, a question, a key, or any part of one.
std::string item_text(const json& item) {
  if (!item.contains("do") && !item.contains("of"))
    return brief(item);
  auto out =
    words_at(item, {"/do", "/of", "/name", "/subresource", "/reason", "/message", "/after"});
  return out.starts_with("patch") ? out + " " + words_at(item, {"/body"}) : out;
}

/// What `all` has and `others` lacks.
json lacking(const json& all, const json& others) {
  std::multiset<json> left(others.begin(), others.end());
  auto out = json::array();
  for (const auto& one : all)
    if (!left.extract(one))
      out.push_back(one);
  return out;
}

std::vector<std::string> differences(const json& recorded, const json& now) {
  std::vector<std::string> out;
  if (recorded.size() != now.size()) {
    for (const auto& one : lacking(recorded, now))
      out.push_back("only recorded: " + item_text(one));
    for (const auto& one : lacking(now, recorded))
      out.push_back("only now: " + item_text(one));
    return out;
  }
  for (const auto& change : json::diff(recorded, now)) {
    json::json_pointer at{change["path"].get<std::string>()};
    out.push_back(brief(change["path"]) + ": recorded "
                  + (change["op"] == "add" ? "nothing" : item_text(recorded[at])) + ", now "
                  + (change["op"] == "remove" ? "nothing" : item_text(change["value"])));
  }
  return out;
}

} // namespace

std::string story_of(const played& step) {
  const auto& s = step.step;
  auto out = std::to_string(step.number);
  out.insert(0, out.size() < 5 ? 5 - out.size() : 0, ' ');
  if (s["step"] == "message") {
    auto sender = words_at(s, {"/sender"});
    return out + "  " + words_at(s, {"/time", "/type", "/object", "/content/code"})
           + (sender.empty() ? "" : " from " + sender) + "\n";
  }
  out += "  " + words_at(s, {"/step", "/of", "/key", "/are", "/question/name", "/yes"});
  if (s["step"] == "sees") {
    auto ns = words_at(s, {"/object/metadata/namespace"});
    out += " " + (ns.empty() ? "" : ns + "/") + words_at(s, {"/object/metadata/name"}) + " at "
           + words_at(s, {"/object/metadata/resourceVersion"});
  }
  if (!step.out.empty() && step.out[0].is_string())
    out += ", due: " + brief(step.out);
  else
    for (const auto& item : step.out)
      out.append(margin).append(item_text(item));
  if (step.differs()) {
    auto all = differences(s["out"], step.out);
    for (std::size_t i = 0; i < all.size() && i <= most_differences; ++i)
      out.append(margin).append("DIFFERS ").append(i < most_differences ? all[i] : "in more");
  }
  return out + "\n";
}

bool is_idle(const played& step) {
  const auto& kind = step.step["step"];
  if (kind == "message")
    return words_at(step.step, {"/type"}) == "control.look_again";
  return (kind == "tick" || kind == "asks") && step.out.empty() && !step.differs();
}

void verdict::add(const played& step) {
  ++steps;
  if (step.out.is_null())
    return;
  ++calls;
  digest = digest * 1'000'003 + std::hash<std::string>{}(line_of(step.out));
  if (step.differs())
    differing.push_back(step.number);
}

result<std::string> as_test(const script& what, const subject& make, std::size_t until) {
  auto out = what.head.dump(1) + "\n";
  CHECK_RETURN(play(what, &make, [&](const played& now) {
    auto step = now.step;
    if (!now.out.is_null())
      step["out"] = now.out;
    if (step["step"] != "message")
      out += step.dump(1, ' ', true, json::error_handler_t::replace) + "\n";
    return now.number < until;
  }));
  return out;
}

} // namespace troupe::debug
