#include "actors/main/chaos/wishes.hpp"

#include "actors/chaos/model/span.hpp"
#include "config/base/encoding.hpp"
#include "config/pki/files.hpp"

#include <algorithm>
#include <charconv>
#include <iostream>
#include <sstream>

namespace troupe::program {
namespace {

constexpr std::size_t longest_scenario_file = 16U << 20; // bytes
constexpr duration longest_run = 24h * 7;

failure wrong_usage(std::string why) {
  return {.reason = reason::bad_request, .message = std::move(why)};
}

result<std::string> text_of(const std::filesystem::path& file) {
  std::ostringstream piped;
  if (file == "-")
    piped << std::cin.rdbuf();
  auto bytes = file == "-" ? piped.str() : pki::read_file(file, longest_scenario_file);
  if (!bytes)
    return wrong_usage(bytes.error().message);
  auto text = to_utf8(*bytes);
  return text ? text : wrong_usage(file.string() + ": " + text.error().message);
}

result<chaos::scenario> named_scenario(const std::string& name) {
  const auto all = chaos::built_ins();
  if (auto found = std::ranges::find(all, name, &chaos::built_in::name); found != all.end())
    return chaos::read_scenario(found->text, name);
  if (std::error_code why; name != "-" && !std::filesystem::exists(name, why))
    return wrong_usage(
      "'" + name + "' is neither a scenario nor a file; `troupe chaos list` names the scenarios");
  OR_RETURN(auto text, text_of(name));
  return chaos::read_scenario(text, name, [&name](const std::string& other) {
    return text_of(std::filesystem::absolute(name).parent_path() / other);
  });
}

std::string shell_word(const std::string& text) {
  auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0
           || std::string_view{"-_./:,=@%+"}.find(static_cast<char>(c)) != std::string_view::npos;
  };
  if (!text.empty() && std::ranges::all_of(text, is_plain))
    return text;
  std::string out = "'";
  for (const char c : text)
    out += c == '\'' ? R"('\'')" : std::string(1, c);
  return out + "'";
}

} // namespace

void run_wishes::add(options& line) {
  line.add("scenario", scenario, "one of `troupe chaos list`, or a file; - is standard input");
  line.add("--kill", own.kill, "in place of a scenario: actors, masters, nodes, pods, containers")
    .split_at_commas();
  line.add("--probe", own.probes, "a URL, or service/NAME, that must go on answering");
  line.add("--expect", own.expect, "KIND/NAME that must be ready before and after the faults")
    .split_at_commas();
  line.add("-n,--namespace", own.ns, "of what --expect and --probe name");
  line.add("--seed", seed, "fixes the faults and their times (default: a new one)").tell(seeded);
  line.add("--for", lasts, "the time in which faults begin (default: the scenario's)");
  line.add("--only", only, "do just these of the seed's faults, as 3,7; or none");
  line.add("--shrink", shrink, "after a failure, look for the fewest faults that bring it back");
  line.add("--times", times, "run it so often, and say how often it failed").within(1, 10'000);
  line.add("--image", image, "of the scenario's own pods, where nodes lack Troupe's pause image");
  line.add("--spare", spare, "a master that is never a victim");
  line.add("--id", id, "names the run's namespace and record (default: a new one)");
  line.add("--keep", keep, "leave the run's namespace and all that is in it");
  line.add("-q,--quiet", quiet, "show no progress");
  line.add("-o,--output", format, "of the verdict").one_of({"text", "json"});
  line.add("--json", json_file, "also write the outcome to this file");
  line.add("--junit", junit_file, "also write it as JUnit XML");
  line.add("--html", html_file, "also write it as one page with the time line");
  add_all(line);
}

result<chaos::scenario> wished_scenario(const run_wishes& o, const std::string& ns) {
  if (o.scenario.empty() == o.own.kill.empty())
    return wrong_usage("chaos run takes either a scenario (see `troupe chaos list`) or --kill, as "
                       "in --kill actors,masters --probe URL --expect deployment/web");
  if (o.id.size() > 20
      || o.id.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789") != std::string::npos)
    return wrong_usage("--id takes up to 20 lower-case letters and digits");
  auto own = o.own;
  if (own.ns.empty())
    own.ns = ns;
  const bool has_application = !own.probes.empty() || !own.expect.empty();
  if (!o.scenario.empty())
    own.kill = {"actors"}; // then only its expectations are used
  OR_RETURN(auto out,
            o.scenario.empty() || has_application ? chaos::scenario_of(own) : chaos::scenario{});
  if (!o.scenario.empty()) {
    const auto more = out.expect;
    OR_RETURN(out, named_scenario(o.scenario));
    auto& wanted = out.expect;
    if (has_application && !(wanted.ready.empty() && wanted.probes.empty()))
      return wrong_usage(o.scenario
                         + " names an application of its own; leave out --probe and --expect");
    if (has_application)
      std::tie(wanted.ns, wanted.ready, wanted.probes) = std::tie(more.ns, more.ready, more.probes);
    else if (!o.own.ns.empty())
      wanted.ns = o.own.ns;
  }
  if (!o.image.empty())
    out.workload.image = o.image;
  if (!o.lasts.empty()) {
    OR_RETURN(out.lasts, chaos::read_span(o.lasts));
    if (out.lasts < 1s || out.lasts > longest_run)
      return wrong_usage("--for takes 1s to " + chaos::span_text(longest_run));
  }
  return out;
}

result<std::optional<chaos::fault_numbers>> wished_faults(const run_wishes& o) {
  if (o.only.empty())
    return std::optional<chaos::fault_numbers>{};
  if (!o.seeded)
    return wrong_usage("--only picks among the faults of one seed; add --seed");
  chaos::fault_numbers out;
  std::istringstream list{o.only == "none" ? "" : o.only};
  for (std::string word; std::getline(list, word, ',');) {
    std::uint32_t number = 0;
    const auto* end = word.data() + word.size();
    if (std::from_chars(word.data(), end, number).ptr != end || number == 0)
      return wrong_usage("--only takes numbers of faults, as 3,7, or none; not '" + word + "'");
    out.insert(number);
  }
  return std::optional{out};
}

std::string repeating_command(const run_wishes& o, const std::string& data_dir,
                              const std::optional<chaos::fault_numbers>& only) {
  std::string out = "troupe";
  auto put = [&out](const std::string& name, const std::string& value) {
    if (!value.empty())
      out += name + " " + shell_word(value);
  };
  put(" --data-dir", data_dir);
  out += " chaos run";
  put("", o.scenario == "-" ? "FILE" : o.scenario);
  std::string victims;
  for (const auto& one : o.own.kill)
    victims += (victims.empty() ? "" : ",") + one;
  put(" --kill", victims);
  for (const auto& one : o.own.probes)
    put(" --probe", one);
  for (const auto& one : o.own.expect)
    put(" --expect", one);
  put(" -n", o.own.ns);
  put(" --image", o.image);
  put(" --spare", o.spare);
  if (!o.kubeconfig.starts_with("/proc/") && !o.kubeconfig.starts_with("/dev/"))
    put(" --kubeconfig", o.kubeconfig); // else it was this process's alone
  put(" --context", o.context);
  out += o.majority ? " --majority" : "";
  put(" --for", o.lasts);
  put(" --seed", std::to_string(o.seed));
  put(" --only", only ? chaos::numbers_text(*only) : "");
  return out;
}

} // namespace troupe::program
