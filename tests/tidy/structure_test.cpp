// The layers within actors/, what a core may not hold, and helpers that exist once
// (ARCHITECTURE.md, "Code map").
#include "tests/tidy/source_tree.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>

namespace troupe::tidy {
namespace {

/// The program's C++ files, by path.
const std::map<std::string, const source*>& program_files() {
  static const auto all = [] {
    std::map<std::string, const source*> out;
    for (const auto& file : sources())
      for (const auto* top : {"config", "store", "runtime", "netd", "actors"})
        if (file.in(top) && (file.extension() == "cpp" || file.extension() == "hpp"))
          out.emplace(file.path, &file);
    return out;
  }();
  return all;
}

bool in_any(const source& file, std::initializer_list<std::string_view> folders) {
  return std::ranges::any_of(folders, [&](auto folder) { return file.in(folder); });
}

/// Comments do not count.
bool line_holds(std::string_view line, std::initializer_list<std::string_view> texts) {
  line = line.substr(0, line.find("//"));
  return std::ranges::any_of(texts, [&](auto text) { return line.find(text) != line.npos; });
}

bool file_holds(const source& file, std::initializer_list<std::string_view> texts) {
  return std::ranges::any_of(file.lines, [&](const auto& line) { return line_holds(line, texts); });
}

constexpr int other_parts = 5; // they may include each other

int layer_of(const std::string& part) {
  static const std::map<std::string, int> layers{
    {"actors/kernel", 0}, {"actors/client", 1},    {"actors/storage", 2}, {"actors/controllers", 2},
    {"actors/api", 3},    {"actors/scheduler", 3}, {"actors/kubelet", 4}, {"actors/main", 6}};
  auto found = layers.find(part);
  return found == layers.end() ? other_parts : found->second;
}

/// Itself, or through the headers that it includes.
bool uses_caf(const source& file) {
  static std::map<std::string, bool> known;
  auto [at, fresh] = known.emplace(file.path, false);
  if (fresh)
    at->second = file_holds(file, {"<caf/", "caf::"})
                 || std::ranges::any_of(own_includes(file), [](const std::string& header) {
                      auto found = program_files().find(header);
                      return found != program_files().end() && uses_caf(*found->second);
                    });
  return at->second;
}

bool is_core(const source& file) {
  if (file.path.ends_with("/plan.cpp") || file.path.ends_with("/plan.hpp"))
    return true;
  if (in_any(file, {"config",
                    "store/base",
                    "store/machine",
                    "store/mvcc",
                    "store/raft",
                    "store/watch",
                    "netd/model",
                    "actors/api/admission",
                    "actors/api/apply",
                    "actors/api/auth",
                    "actors/api/discovery",
                    "actors/api/expressions",
                    "actors/api/matching",
                    "actors/api/patch",
                    "actors/api/pipeline",
                    "actors/api/pod_security",
                    "actors/api/rules",
                    "actors/api/webhooks",
                    "actors/scheduler/framework",
                    "actors/scheduler/picture",
                    "actors/scheduler/plugins",
                    "actors/scheduler/queue",
                    "actors/chaos/model",
                    "actors/chaos/observers",
                    "actors/why"}))
    return true;
  // Here cores and their shells share folders.
  return in_any(file, {"actors/controllers", "actors/scheduler", "actors/kubelet", "actors/network",
                       "actors/usage"})
         && !uses_caf(file);
}

/// Cores with state that outlives a call. No result depends on it. This list only shrinks.
const std::set<std::string> cores_with_state = {
  "config/base/effort.hpp",             // counts that nothing decides by
  "config/api/object.cpp",              // a scratch parser
  "config/api/views/reader.cpp",        // a scratch parser
  "config/codec/dom.cpp",               // a scratch parser
  "config/base/board.hpp",              // the cell through which shells share a value
  "config/pki/key.cpp",                 // the id of the last key, which OpenSSL is slow to encode
  "config/schema/definition.cpp",       // parts of a definition are made on first use
  "config/schema/rule_list.hpp",        // rules are compiled on first use
  "config/schema/sharing.cpp",          // equal types of custom kinds exist once
  "actors/api/expressions/params.hpp",  // parsed objects, shared by the API's workers
  "actors/api/matching/kept.hpp",       // likewise
  "actors/api/pipeline/kinds.hpp",      // likewise
  "actors/api/pipeline/parsed.cpp",     // likewise
  "store/base/derived.cpp",             // indexes of views, shared by the API's workers
};

TEST_CASE("tidy: a part of actors/ includes only lower layers") {
  for (const auto& [path, file] : program_files()) {
    if (!file->in("actors"))
      continue;
    for (const auto& header : own_includes(*file)) {
      auto part = source{header, {}}.part();
      if (!header.starts_with("actors/") || part == file->part())
        continue;
      auto own = layer_of(file->part());
      INFO(file->path, " includes ", header, ": move what both need to a lower layer");
      CHECK((layer_of(part) < own || (layer_of(part) == own && own == other_parts)));
    }
  }
}

TEST_CASE("tidy: a core has no CAF, thread_local or mutex") {
  auto unused = cores_with_state;
  for (const auto& [path, file] : program_files()) {
    if (!is_core(*file))
      continue;
    INFO(file->path, " is a core: its shell keeps the state and sends the messages");
    CHECK_FALSE(uses_caf(*file));
    if (file_holds(*file, {"thread_local", "std::mutex", "_mutex ", "std::once_flag"}))
      CHECK(unused.erase(path) == 1);
  }
  for (const auto& path : unused)
    FAIL_CHECK(path << " has no such state any more: remove it from cores_with_state");
}

TEST_CASE("tidy: base64 is implemented once") {
  for (const auto& [path, file] : program_files()) {
    INFO(file->path, ": use config/codec/base64.hpp, or pki::base64url");
    CHECK(file_holds(*file, {"XYZabcdefghijklmnopqrstuvwxyz0123456789+/\"",
                             "XYZabcdefghijklmnopqrstuvwxyz0123456789-_\"", "'a' + 26",
                             "EVP_Encode", "EVP_Decode"})
          == (path == "config/codec/base64.cpp"));
  }
}

/// A copy is a static null, and a look-up right after it.
TEST_CASE("tidy: a JSON member that may be missing is read with codec::member") {
  for (const auto& [path, file] : program_files()) {
    const auto& lines = file->lines;
    for (std::size_t i = 0; i < lines.size(); ++i) {
      if (!line_holds(lines[i], {"static const json ", "static const nlohmann::json "})
          || line_holds(lines[i], {"=", "{", "("}))
        continue;
      for (auto next = i + 1; next < std::min(i + 4, lines.size()); ++next) {
        INFO(file->path, ":", i + 1, ": use config/codec/member.hpp");
        CHECK_FALSE(line_holds(lines[next], {".find(", "->find(", ".contains("}));
      }
    }
  }
}

} // namespace
} // namespace troupe::tidy
