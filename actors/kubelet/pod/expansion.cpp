#include "actors/kubelet/pod/expansion.hpp"

namespace troupe::kubelet {

void scope::set(const std::string& name, std::string value) {
  auto [place, fresh] = places_.try_emplace(name, all_.size());
  if (fresh)
    all_.emplace_back(name, std::move(value));
  else
    all_[place->second].second = std::move(value);
}

const std::string* scope::find(std::string_view name) const {
  auto place = places_.find(name);
  return place == places_.end() ? nullptr : &all_[place->second].second;
}

result<std::string> expansion::of(std::string_view text, std::string_view what) const {
  std::vector<std::string_view> pieces;
  const auto last_close = text.rfind(')');
  std::size_t copied = 0; // the text before it is in `pieces`
  for (auto at = text.find('$'); at != std::string_view::npos && at + 1 < text.size();) {
    auto next = at + 1;
    if (text[next] == '$') {
      pieces.push_back(text.substr(copied, next - copied));
      copied = ++next;
    } else if (text[next] == '(' && last_close != std::string_view::npos && last_close > at) {
      next = text.find(')', at) + 1;
      auto name = text.substr(at + 2, next - at - 3);
      const auto* value = own.find(name);
      if (value == nullptr && others != nullptr)
        value = others->find(name);
      if (strict && (value == nullptr || value->empty()))
        return failure{reason::invalid,
                       "missing value for " + std::string(name) + " in " + std::string(what)};
      if (value != nullptr) {
        pieces.push_back(text.substr(copied, at - copied));
        pieces.emplace_back(*value);
        copied = next;
      }
    }
    at = text.find('$', next);
  }
  pieces.push_back(text.substr(copied));
  std::size_t size = 0;
  for (auto piece : pieces)
    size += piece.size();
  CHECK_RETURN(room.take(size, what));
  std::string out;
  out.reserve(size);
  for (auto piece : pieces)
    out += piece;
  return out;
}

} // namespace troupe::kubelet
