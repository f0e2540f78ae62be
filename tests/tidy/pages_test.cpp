// The pages: all of them are found from the README, and what they name exists.
#include "tests/tidy/source_tree.hpp"
#include "tests/support/source_dir.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <string>

namespace troupe::tidy {
namespace {

namespace fs = std::filesystem;

bool is_page(const source& file) { return file.extension() == "md"; }

const source& file_called(std::string_view path) {
  auto found = std::find_if(sources().begin(), sources().end(),
                            [&](const source& file) { return file.path == path; });
  REQUIRE_MESSAGE(found != sources().end(), std::string{path});
  return *found;
}

TEST_CASE("tidy: README's table names every page") {
  std::string table;
  for (const auto& line : file_called("README.md").lines)
    if (line.starts_with("| "))
      table += line + "\n";
  for (const auto& file : sources()) {
    auto slash = file.path.rfind('/');
    if (!is_page(file) || file.path == "README.md"
        || (slash != std::string::npos && file.path.substr(0, slash) != "docs"))
      continue;
    INFO("README.md's table lacks ", file.path);
    CHECK(table.find("](" + file.path + ")") != std::string::npos);
  }
}

/// What stands between `open` and `close`, each time.
std::vector<std::string> between(const std::string& line, std::string_view open, char close) {
  std::vector<std::string> out;
  for (auto at = line.find(open); at != std::string::npos; at = line.find(open, at)) {
    at += open.size();
    auto end = line.find(close, at);
    if (end == std::string::npos)
      break;
    out.push_back(line.substr(at, end - at));
    at = end + 1;
  }
  return out;
}

/// Whether text in backquotes is a path of ours: it begins with one of our folders.
bool is_path(const std::string& text) {
  static const std::set<std::string_view> tops = {"config",  "store", "runtime",  "netd",
                                                  "actors",  "tests", "docs",     "examples",
                                                  "scripts", "cmake", "packaging"};
  auto slash = text.find('/');
  return slash != std::string::npos && tops.contains(std::string_view{text}.substr(0, slash))
         && text.find_first_of("*{<$") == std::string::npos;
}

/// As it is named, or without the end of a source file's, a page's or a record's name.
bool is_there(const fs::path& path) {
  if (fs::exists(path))
    return true;
  auto name = path.filename().string();
  if (!fs::is_directory(path.parent_path()))
    return false;
  return std::any_of(fs::directory_iterator{path.parent_path()}, fs::directory_iterator{},
                     [&](const auto& e) {
                       auto other = e.path().filename().string();
                       return other.starts_with(name + ".") || other.starts_with(name + "-");
                     });
}

TEST_CASE("tidy: every path that a page names exists") {
  const fs::path root{source_dir()};
  for (const auto& file : sources()) {
    if (!is_page(file))
      continue;
    auto here = (root / file.path).parent_path();
    bool code = false;
    for (std::size_t i = 0; i < file.lines.size(); ++i) {
      INFO(file.path, ":", i + 1);
      if (file.lines[i].starts_with("```"))
        code = !code;
      if (code)
        continue;
      for (auto& target : between(file.lines[i], "](", ')')) {
        target = target.substr(0, target.find('#'));
        if (target.empty() || target.find("://") != std::string::npos)
          continue;
        INFO("links to ", target);
        CHECK(fs::exists(here / target));
      }
      // Between backquotes: each second piece.
      std::size_t piece = 0;
      for (std::size_t at = 0; at <= file.lines[i].size(); ++piece) {
        auto end = std::min(file.lines[i].find('`', at), file.lines[i].size());
        auto text = file.lines[i].substr(at, end - at);
        text = text.substr(0, text.find_first_of(" :,"));
        if (piece % 2 == 1 && is_path(text)) {
          INFO("names ", text);
          CHECK(is_there(root / text));
        }
        at = end + 1;
      }
    }
  }
}

std::string trimmed(const std::string& line) {
  auto begin = line.find_first_not_of(' ');
  return begin == std::string::npos ? "" : line.substr(begin);
}

TEST_CASE("tidy: a sample that names its file is a part of it") {
  constexpr std::string_view mark = "// ";
  for (const auto& page : sources()) {
    if (!is_page(page))
      continue;
    for (std::size_t i = 0; i + 1 < page.lines.size(); ++i) {
      const auto& first = page.lines[i + 1];
      if (page.lines[i] != "```cpp" || !first.starts_with(mark) || !is_path(first.substr(3)))
        continue;
      std::set<std::string> there;
      for (const auto& line : file_called(first.substr(3)).lines)
        there.insert(trimmed(line));
      for (i += 2; i < page.lines.size() && page.lines[i] != "```"; ++i) {
        INFO(page.path, ":", i + 1, ": the line is not in ", first.substr(3), ": ", page.lines[i]);
        CHECK((page.lines[i] == "..." || there.contains(trimmed(page.lines[i]))));
      }
    }
  }
}

/// The folder whose row in the code map a file belongs to; empty: it needs none.
std::string mapped_folder(const source& file) {
  static const std::set<std::string_view> mapped = {"config", "store", "runtime", "netd", "actors"};
  // Their folders hold one of a kind each, and are one row together.
  static const std::set<std::string> collections = {"actors/controllers",
                                                    "actors/scheduler/plugins"};
  if (!mapped.contains(file.top()) || std::count(file.path.begin(), file.path.end(), '/') < 2)
    return {};
  auto folder = file.path.substr(0, file.path.rfind('/'));
  if (!file.in("actors"))
    return file.part();
  auto above = folder.substr(0, folder.rfind('/'));
  return collections.contains(above) ? above : folder;
}

TEST_CASE("tidy: the code map of ARCHITECTURE.md has a row for each folder, and no other") {
  std::set<std::string> rows;
  for (const auto& line : file_called("ARCHITECTURE.md").lines)
    if (line.starts_with("| `"))
      rows.insert(line.substr(3, line.find('`', 3) - 3));
  REQUIRE(!rows.empty());
  for (const auto& row : rows) {
    INFO("ARCHITECTURE.md names ", row);
    CHECK(folder_exists(row));
  }
  std::set<std::string> folders;
  for (const auto& file : sources())
    if (file.extension() == "cpp" || file.extension() == "hpp")
      folders.insert(mapped_folder(file));
  folders.erase("");
  for (const auto& folder : folders) {
    INFO("ARCHITECTURE.md has no row for ", folder);
    CHECK(rows.contains(folder));
  }
}

} // namespace
} // namespace troupe::tidy
