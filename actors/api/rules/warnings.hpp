// What the writer of an object is told though the object is accepted: old names, doubled entries,
// values that do not what they seem to. Each text becomes a Warning header.
#pragma once

#include "actors/api/rules/checks.hpp"
#include "config/schema/schema.hpp"

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::rules {

/// Of a write that is valid, in Kubernetes' words. `old` is null for a new object. `of` is the
/// stored version, `tree` has its defaults.
std::vector<std::string> warnings(const schema::resource& of, const json& tree, const json* old);

/// Removes owner references that say what one before them says; returns their uids.
std::vector<std::string> merge_owners(json& metadata);

/// Collects warnings while an object is looked through.
class notes {
public:
  /// Each text is kept once, and none when it is full: some clients read 100 header fields at most.
  void add(std::string text);
  bool full() const { return texts_.size() >= 64; }
  /// `spec.hostAliases[1].ip: duplicate ip "10.0.0.1"`
  void at(const field_path& where, const std::string& text) { add(where.text() + ": " + text); }
  std::vector<std::string> take() { return std::move(texts_); }

private:
  std::vector<std::string> texts_;
};

/// A text in quotes, escaped as in JSON.
std::string in_quotes(std::string_view text);

// -- what several kinds have in them

/// What Kubernetes says of a node label that has another name now; null: nothing.
const char* old_node_label(std::string_view key);
/// Node labels of a list of expressions (`matchExpressions`).
void note_expressions(const json& list, const field_path& at, notes& out);
/// Bytes cannot be split: amounts of these names must be whole.
void note_fractions(const json& amounts, std::initializer_list<const char*> names,
                    const field_path& at, notes& out);
/// Addresses that programs read in different ways.
void note_address(const json& value, const field_path& at, notes& out);
void note_range(const json& value, const field_path& at, notes& out);
void note_claim_spec(const json& spec, const field_path& at, notes& out);
/// Sources of a pod's volume, or of a PersistentVolume's spec, that are gone.
void note_old_sources(const json& volume, const field_path& at, notes& out);

void note_secret(const json& tree, notes& out);
void note_definition(const json& tree, notes& out);
void note_custom_object(const json& tree, notes& out);

/// The metadata and spec of a pod (`at` is empty) or of a template.
void note_pod(const json& pod, const field_path& at, notes& out);

} // namespace troupe::rules
