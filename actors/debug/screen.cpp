#include "actors/debug/screen.hpp"

#include "actors/debug/content.hpp"

#include <iomanip>
#include <sstream>

namespace troupe::debug {
namespace {

constexpr std::size_t restarts_shown = 3;
constexpr auto as_heading = "7";
constexpr auto as_alarm = "1;31";
constexpr auto as_warning = "33";

struct screen_line {
  std::string text;
  const char* style = nullptr; // parameters of the terminal's SGR
};
using screen_lines = std::vector<screen_line>;

/// Values with their widths: to the right, or with a negative one to the left.
std::string cells(std::initializer_list<std::pair<json, int>> all) {
  std::ostringstream out;
  out << std::fixed << std::setprecision(1);
  for (const auto& [value, width] : all) {
    out << (width < 0 ? std::left : std::right) << std::setw(std::abs(width));
    if (value.is_number_float())
      out << value.get<double>();
    else if (value.is_string())
      out << value.get<std::string>();
    else
      out << (value.is_null() ? "-" : value.dump());
    out << ' ';
  }
  return out.str();
}

std::string printed(const screen_lines& all, const screen_form& form) {
  std::string out;
  for (auto [text, style] : all) {
    std::ranges::replace_if(
      text, [](char c) { return c < ' ' || c > '~'; }, '?');
    text.erase(text.find_last_not_of(' ') + 1);
    if (form.columns > 0)
      text.resize(form.columns, ' ');
    out += form.colors && style ? "\033[" + std::string{style} + "m" + text + "\033[m" : text;
    out += '\n';
  }
  return out;
}

void add_lane(const json& raft, screen_lines& to) {
  to.push_back(
    {"MASTER       ROLE     TERM      INDEX    LAG HEARD ms  SYNC ms   MAX ms", as_heading});
  for (auto m : raft.at("members"))
    to.push_back({cells({{m["name"], -12},
                         {m["role"], -7},
                         {m["term"], 5},
                         {m["index"], 10},
                         {m["lag"], 6},
                         {m["last_contact_ms"], 8},
                         {m["sync"]["median_ms"], 8},
                         {m["sync"]["max_ms"], 8}})});
  if (raft.value("leader", "").empty())
    to.push_back({"no master leads", as_alarm});
}

void add_trouble(const json& picture, screen_lines& to) {
  for (const auto& m : picture.at("missing"))
    to.push_back({m.value("name", "") + " does not answer: " + m.value("why", ""), as_alarm});
  if (auto more = picture.at("more").size(); more > 0)
    to.push_back({std::to_string(more) + " more processes: name them with --process"});
  std::multimap<std::string, std::string> restarts; // by time
  for (const auto& p : picture.at("processes"))
    for (const auto& r : p.at("restarts"))
      restarts.emplace(r.value("time", ""), p.value("name", "") + "/" + r.value("path", "")
                                              + " restarted: " + r.value("reason", ""));
  while (restarts.size() > restarts_shown)
    restarts.erase(restarts.begin());
  for (const auto& [time, text] : restarts)
    to.push_back({time.substr(0, time.find('.')) + "Z " + text});
}

struct listed_actor {
  std::string name;
  const json* row;
};

std::vector<listed_actor> listed(const json& picture, const screen_form& form) {
  std::vector<listed_actor> out;
  for (const auto& p : picture.at("processes"))
    for (const auto& a : p.at("actors"))
      if (auto name = p.value("name", "") + "/" + a.value("path", "");
          name.find(form.filter) != std::string::npos)
        out.push_back({std::move(name), &a});
  auto in_tree = [](listed_actor a) { // children before a sibling with a longer name
    std::ranges::replace(a.name, '/', '\1');
    return a.name;
  };
  auto weight = [&](const listed_actor& a) {
    return std::pair{a.row->at("state") != "ok", a.row->at(form.sort).get<double>()};
  };
  if (form.sort == "tree")
    std::ranges::sort(out, {}, in_tree);
  else
    std::ranges::stable_sort(out, std::greater{}, weight);
  return out;
}

screen_line actor_line(const listed_actor& one, const screen_form& form) {
  const auto& a = *one.row;
  auto name = one.name;
  if (form.sort == "tree" && form.filter.empty() && !name.ends_with('/'))
    name = std::string(2 * static_cast<std::size_t>(std::ranges::count(name, '/')), ' ')
           + name.substr(name.rfind('/') + 1);
  auto state = a.value("state", "");
  screen_line out{cells({{a.value("busy", 0.) * 100, 5},
                         {a.at("rate"), 8},
                         {a.at("waiting"), 7},
                         {a.at("restarts"), 8},
                         {a.value("visited", json{}), 9},
                         {a.value("parsed_bytes", json{}), 12},
                         {state, -6}})
                  + name};
  if (state != "ok")
    out = {out.text + ": " + a.value("why", ""), state == "stuck" ? as_alarm : as_warning};
  return out;
}

} // namespace

std::string top_screen(const json& picture, screen_form& form) {
  screen_lines out;
  add_lane(picture.at("raft"), out);
  add_trouble(picture, out);
  out.emplace_back();
  out.push_back({"BUSY%    MSG/s WAITING RESTARTS   VISITED PARSED BYTES STATE  ACTOR", as_heading});
  auto actors = listed(picture, form);
  auto room = form.rows == 0 ? actors.size() : form.rows - std::min(form.rows, out.size());
  room = std::min(room, actors.size());
  form.scrolled = std::min(form.scrolled, actors.size() - room);
  for (std::size_t i = 0; i < room; ++i)
    out.push_back(actor_line(actors[form.scrolled + i], form));
  if (form.rows > 0)
    out.resize(form.rows);
  return printed(out, form);
}

std::string held_screen(const json& state) {
  auto rest = [](const json& of) {
    return " for " + std::to_string((of.value("ends_in_ms", 0) + 999) / 1000) + " s more";
  };
  screen_lines out{{state.value("actor", "")
                    + (state.value("paused", false) ? " is paused" + rest(state) : " runs") + "; "
                    + state.at("held").dump() + " held"}};
  if (state.contains("messages")) // earlier releases do not say
    out.push_back({state.at("messages").dump() + " messages handled, " + state.at("visited").dump()
                   + " objects visited, " + state.at("parsed_bytes").dump() + " bytes parsed"});
  for (const auto& r : state.at("rules")) {
    auto text = "rule" + rest(r) + ": " + r.value("do", "") + " " + r.at("left").dump();
    for (std::string part : {"type", "object"})
      if (!r.value(part, "").empty())
        text += ", " + part + " " + r.value(part, "");
    out.push_back({text});
  }
  if (!state.at("waiting").empty())
    out.push_back({"   ID WAITS ms   DUE ms KIND   TYPE                     FROM                   "
                   "      OBJECT"});
  for (const auto& m : state.at("waiting"))
    out.push_back({cells({{m.at("id"), 5},
                          {m.at("waited_ms"), 8},
                          {m.at("due_in_ms"), 8},
                          {m.at("kind"), -6},
                          {m.at("type"), -24},
                          {m.at("sender"), -28},
                          {m.at("object"), 0}})});
  return printed(out, {});
}

} // namespace troupe::debug
