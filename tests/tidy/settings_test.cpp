// The settings' table against the code that follows them, and against docs/settings.md.
#include "config/settings/settings.hpp"
#include "tests/support/source_dir.hpp"
#include "tests/tidy/source_tree.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cctype>
#include <fstream>
#include <iterator>
#include <map>
#include <set>
#include <sstream>

namespace troupe::tidy {
namespace {

/// Which files of the program can see the settings' structs: by their includes, however far.
std::set<std::string> readers() {
  std::map<std::string, std::vector<std::string>> included_by;
  for (const auto& file : sources())
    for (const auto& header : own_includes(file))
      included_by[header].push_back(file.path);
  std::set<std::string> out;
  std::vector<std::string> next = {"config/settings/common.hpp"};
  while (!next.empty()) {
    auto path = std::move(next.back());
    next.pop_back();
    for (const auto& by : included_by[path])
      if (!by.starts_with("tests/") && out.insert(by).second)
        next.push_back(by);
  }
  std::erase_if(out, [](const auto& path) { return path.starts_with("config/settings/"); });
  out.insert("config/settings/families.hpp"); // the program reads some fields only through it
  return out;
}

bool is_word(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_'; }

/// Every x that stands as ".x" or "->x" in one of the files.
std::set<std::string> members_named_in(const std::set<std::string>& files) {
  std::set<std::string> out;
  for (const auto& file : sources()) {
    if (!files.contains(file.path))
      continue;
    for (const auto& line : file.lines)
      for (std::size_t i = 1; i < line.size(); ++i) {
        if (!is_word(line[i]) || (line[i - 1] != '.' && line[i - 1] != '>'))
          continue;
        auto end =
          std::find_if_not(line.begin() + static_cast<std::ptrdiff_t>(i), line.end(), is_word);
        out.emplace(line.begin() + static_cast<std::ptrdiff_t>(i), end);
      }
  }
  return out;
}

std::vector<settings::description> every_setting() {
  auto out = settings::describe<settings::master>();
  for (auto of : {settings::describe<settings::node>(), settings::describe<settings::up>()})
    std::copy_if(of.begin(), of.end(), std::back_inserter(out),
                 [](const auto& s) { return s.key.find('.') == std::string::npos; });
  return out;
}

TEST_CASE("tidy: code follows every setting, or its row says why there is none yet") {
  const auto read = members_named_in(readers());
  REQUIRE(read.contains("data_dir"));
  for (const auto& s : every_setting()) {
    if (s.no_effect.empty()) {
      INFO("no code reads the field ", s.field, " of the setting ", s.key,
           ": make it work, or mark its row in config/settings/*.def with no_effect_yet");
      CHECK(read.contains(s.field));
    } else {
      INFO("code reads the field ", s.field, " of the setting ", s.key,
           ": take no_effect_yet out of its row in config/settings/*.def");
      CHECK_FALSE(read.contains(s.field));
    }
  }
}

/// Text in a cell of a Markdown table.
std::string cell(const std::string& text) {
  std::string out;
  for (char c : text) {
    if (c == '|')
      out += '\\';
    out += c;
  }
  return out;
}

template <class T> void write_rows(std::ostream& out) {
  std::string topic;
  for (const auto& s : settings::describe<T>()) {
    if (s.key.find('.') != std::string::npos)
      continue; // of a template: has its own section
    if (s.topic != topic) {
      topic = s.topic;
      out << "\n### " << topic << "\n\n| key | default | value | meaning |\n|---|---|---|---|\n";
    }
    out << "| `" << s.key << "` | " << (s.standard == "\"\"" ? "" : "`" + cell(s.standard) + "`")
        << " | " << cell(s.values) << " | " << cell(s.meaning);
    if (!s.no_effect.empty())
      out << ". **No effect yet**: " << cell(s.no_effect);
    out << " |\n";
  }
}

/// What stands above the tables is written by hand, up to this line.
constexpr std::string_view begin_of_tables = "<!-- The rest is written by `tidy --rewrite`. -->";

TEST_CASE("tidy: docs/settings.md lists the settings as they are") {
  const auto path = source_dir() + "/docs/settings.md";
  std::ostringstream was;
  was << std::ifstream{path}.rdbuf();
  auto head = was.str();
  auto at = head.find(begin_of_tables);
  REQUIRE(at != std::string::npos);
  head.resize(at + begin_of_tables.size());
  std::ostringstream wanted;
  wanted << head << "\n\n## Of a master\n";
  write_rows<settings::master>(wanted);
  wanted << "\n## Of a node\n";
  write_rows<settings::node>(wanted);
  wanted << "\n## Of `troupe up`\n";
  write_rows<settings::up>(wanted);
  std::ostringstream line;
  line << std::ifstream{"/proc/self/cmdline"}.rdbuf();
  if (line.str().find("--rewrite") != std::string::npos)
    std::ofstream{path} << wanted.str();
  else {
    INFO("a setting has changed: run build/dev/tests/tidy/tidy --rewrite and commit the page");
    CHECK((was.str() == wanted.str()));
  }
}

} // namespace
} // namespace troupe::tidy
