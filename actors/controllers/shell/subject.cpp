#include "actors/controllers/shell/subject.hpp"

#include "actors/controllers/json.hpp"

namespace troupe::control {

key_subject subject_of(const registration& what, const cache& known, const std::string& key) {
  if (what.subject) {
    auto who = what.subject(key);
    return {who.of, known.get(who.of, who.ns, who.name)};
  }
  auto [ns, name] = parts_of(key.find('/') == std::string::npos ? '/' + key : key);
  for (const auto& of : what.reads)
    if (auto found = known.get(of, ns, name))
      return {of, std::move(found)};
  return {};
}

std::optional<patch> without_finalizer(const registration& what, const resource& of,
                                       const api::metadata& meta) {
  if (!meta.deleted)
    return std::nullopt;
  auto left = meta.finalizers;
  if (std::erase(left, what.finalizer) == 0)
    return std::nullopt;
  return patch{.at = exactly(of, meta), .body = finalizers_patch(left)};
}

actions let_go(const registration& what, const cache& known, const key_subject& who) {
  actions out;
  if (!who.object)
    return out;
  const auto& meta = who.object->meta;
  for (const auto& pod : known.owned(of::pods, meta.ns, meta.uid))
    if (auto last = without_finalizer(what, of::pods, pod->meta))
      out.push_back(std::move(*last));
  if (auto last = without_finalizer(what, who.of, meta))
    out.push_back(std::move(*last));
  return out;
}

} // namespace troupe::control
