// Keeps secrets out of a support bundle. Pure.
//
// Fields that may hold one are hidden wherever they are, and their values are remembered. Free text
// (logs, messages) loses the remembered values, and whatever has the shape of a credential.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>

namespace troupe::bundle {

inline constexpr auto hidden = "(hidden)";

class redactor {
public:
  /// Its lines of 6 bytes or more, its words that are no plain words, and its base64.
  void remember(std::string_view secret);
  /// The data of a Secret or ConfigMap.
  void remember_data(const nlohmann::json& object, bool is_secret);
  /// Of Nodes, Pods and Events: hides and remembers env values, commands, arguments, headers and
  /// drivers' options; hides annotations' values and what containers and probes have printed. The
  /// names that stay in the tree also stay in free text.
  void hide_fields(nlohmann::json& tree);

  /// Call these once everything is remembered.
  std::string clean(std::string_view text) const;
  void clean_messages(nlohmann::json& tree) const;

private:
  void remember_piece(std::string_view piece);
  void hide(nlohmann::json& value);
  void hide_below(nlohmann::json& tree, const std::string& key);
  std::size_t match_at(std::string_view text, std::size_t at) const;

  std::unordered_map<std::size_t, std::uint64_t>
    lengths_;                              // by hash of the start; bit n: n + 1 bytes
  std::unordered_set<std::size_t> pieces_; // hashes
  std::unordered_set<std::string> shown_;
};

} // namespace troupe::bundle
