#include "actors/chaos/record/wish.hpp"

#include "actors/chaos/model/span.hpp"
#include "actors/chaos/run/read.hpp"
#include "config/base/printable.hpp"
#include "config/base/shorten.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>

namespace troupe::chaos {
namespace {

using nlohmann::json;

constexpr std::size_t largest_wish = 256U << 10; // bytes
constexpr std::size_t most_values = 16;          // of a list

failure mistake(std::string why) {
  return {.reason = reason::bad_request, .message = std::move(why)};
}

/// What no command line takes for an option or for several words.
bool is_word(const json& value) {
  if (!value.is_string())
    return false;
  const auto& text = value.get_ref<const std::string&>();
  return !text.empty() && text.size() <= 2048 && text.front() != '-' && text.front() != '['
         && printable_line(text) == text;
}

result<void> check_field(const std::string& key, const json& value) {
  auto must = [&](bool is, const std::string& what) -> result<void> {
    if (is)
      return {};
    return mistake("the field '" + key + "' must be " + what);
  };
  if (key == "confirm" || key == "majority" || key == "here")
    return must(value.is_boolean(), "true or false");
  if (key == "text")
    return must(value.is_string(), "a scenario in YAML, as a string");
  if (key == "scenario" || key == "namespace")
    return must(is_word(value), "a name");
  if (key == "for")
    return must(is_word(value), "a span of time, as 30s or 10m");
  if (key == "kill" || key == "probes" || key == "expect")
    return must(value.is_array() && value.size() <= most_values
                  && std::ranges::all_of(value, is_word),
                "a list of up to " + std::to_string(most_values) + " names or addresses");
  if (key != "seed")
    return mistake("a run has no field '" + shortened(key, 100) + "'; docs/console.md lists them");
  const auto digits = value.is_string() ? value.get<std::string>() : std::string{};
  std::uint64_t seed = 0;
  const auto read = std::from_chars(digits.data(), digits.data() + digits.size(), seed);
  return must(value.is_number_unsigned()
                || (read.ec == std::errc{} && digits == std::to_string(seed)),
              "a whole number below 2^64, without a sign or leading zeros");
}

result<scenario> short_scenario(const json& body, wish& to) {
  const short_form form{.kill = body.value("kill", std::vector<std::string>{}),
                        .probes = body.value("probes", std::vector<std::string>{}),
                        .expect = body.value("expect", std::vector<std::string>{}),
                        .ns = body.value("namespace", "default")};
  for (auto [option, values] :
       {std::pair{"--kill", &form.kill}, {"--probe", &form.probes}, {"--expect", &form.expect}})
    for (const auto& value : *values)
      to.words.insert(to.words.end(), {option, value});
  to.words.insert(to.words.end(), {"-n", form.ns});
  return scenario_of(form);
}

result<scenario> chosen_scenario(const json& body, wish& to) {
  const bool is_short =
    body.count("kill") + body.count("probes") + body.count("expect") + body.count("namespace") > 0;
  if (body.count("scenario") + body.count("text") + (is_short ? 1U : 0U) != 1)
    return mistake("a run needs one of 'scenario', 'text' and the short form ('kill', 'probes', "
                   "'expect', 'namespace')");
  if (is_short)
    return short_scenario(body, to);
  if (body.contains("text")) {
    to.words.emplace_back("-");
    to.input = body["text"].get<std::string>();
    return read_scenario(to.input, "scenario");
  }
  const auto name = body["scenario"].get<std::string>();
  const auto all = built_ins();
  const auto found = std::ranges::find(all, name, &built_in::name);
  if (found == all.end())
    return mistake("there is no scenario '" + shortened(name, 100)
                   + "'; `troupe chaos list` names them");
  to.words.push_back(name);
  return read_scenario(found->text, name);
}

} // namespace

result<wish> read_wish(std::string_view body) {
  if (body.size() > largest_wish)
    return mistake("a run's description has 256 KiB at most; use `troupe chaos run FILE`");
  const auto tree = json::parse(body, nullptr, false);
  if (!tree.is_object())
    return mistake(R"(a run is an object such as {"scenario": "mixed", "confirm": true})");
  for (const auto& [key, value] : tree.items()) {
    CHECK_RETURN(check_field(key, value));
  }
  wish out{.words = {}, .input = {}, .here = tree.value("here", false)};
  OR_RETURN(auto what, chosen_scenario(tree, out));
  if (tree.contains("for")) {
    OR_RETURN(what.lasts, read_span(tree["for"].get<std::string>()));
    out.words.insert(out.words.end(), {"--for", span_text(what.lasts)});
  }
  if (what.lasts < 1s || what.lasts > longest_hosted_run)
    return mistake("a master hosts runs of 1s to " + span_text(longest_hosted_run) + ", not of "
                   + span_text(what.lasts) + "; `troupe chaos run` does longer ones");
  out.takes = what.lasts + longest_fault + std::min(what.expect.settle_within, longest_hosted_run);
  if (const auto seed = tree.find("seed"); seed != tree.end())
    out.words.insert(out.words.end(),
                     {"--seed", seed->is_string() ? seed->get<std::string>() : seed->dump()});
  if (tree.value("majority", false))
    out.words.emplace_back("--majority");
  if (!tree.value("confirm", false))
    return mistake(R"(a run breaks this cluster on purpose; say "confirm": true to start it)");
  return out;
}

} // namespace troupe::chaos
