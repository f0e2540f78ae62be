#include "actors/kernel/trace/asker.hpp"

#include "actors/kernel/trace/trace_ring.hpp"

#include <iterator>

namespace troupe::kernel::trace {

std::string asker::text() const {
  constexpr std::size_t longest[] = {64, 16, 160, 64, 46, 55, 400};
  const std::string* fields[] = {&user, &verb, &path, &agent, &address, &parent, &note};
  auto size = std::size(fields) - 1;
  for (std::size_t i = 0; i < std::size(fields); ++i)
    size += std::min(fields[i]->size(), longest[i]);
  std::string out(size, '\n');
  auto* to = out.data();
  for (std::size_t i = 0; i < std::size(fields); ++i, ++to)
    for (char c : std::string_view{*fields[i]}.substr(0, longest[i]))
      *to++ = static_cast<unsigned char>(c) < ' ' ? ' ' : c;
  return out;
}

asker asker::read(std::string_view text) {
  asker out;
  for (auto* field :
       {&out.user, &out.verb, &out.path, &out.agent, &out.address, &out.parent, &out.note}) {
    auto end = std::min(text.find('\n'), text.size());
    *field = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return out;
}

void asked_by(const asker& who) {
  if (auto* f = this_thread().handling; f && f->writing)
    f->asker = who.text();
}

std::string current_asker() {
  const auto* f = this_thread().handling;
  return f ? f->asker : std::string{};
}

std::vector<std::pair<cause_id, asker>> askers_between(recorder& of, std::uint64_t from,
                                                       std::uint64_t to) {
  const auto& ring = of.inside();
  fore_parts parts;
  std::vector<std::pair<cause_id, asker>> out;
  record r;
  for (auto at = std::max(from, ring.begin()); at < to && ring.slots != 0; ++at) {
    if (!ring.read(at, r))
      continue;
    if (r.what == record::kind::text)
      parts.keep(ring, at, r, 0);
    else if (auto part = r.what == record::kind::message ? parts.take(r.id) : std::nullopt)
      out.emplace_back(r.id, asker::read(part->asker));
  }
  return out;
}

} // namespace troupe::kernel::trace
