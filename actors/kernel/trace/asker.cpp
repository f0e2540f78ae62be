#include "actors/kernel/trace/asker.hpp"

#include "actors/kernel/trace/trace_ring.hpp"

#include <iterator>

namespace troupe::kernel::trace {
namespace {

std::string lines_of(const asker_view& who) {
  const std::string_view fields[] = {who.user.substr(0, 64),    who.verb.substr(0, 16),
                                     who.path.substr(0, 160),   who.agent.substr(0, 64),
                                     who.address.substr(0, 46), who.parent.substr(0, 55),
                                     who.note.substr(0, 400)};
  auto size = std::size(fields) - 1;
  for (auto field : fields)
    size += field.size();
  std::string out(size, '\n');
  auto* to = out.data();
  for (auto field : fields) {
    for (const unsigned char c : field)
      *to++ = static_cast<char>(std::max<unsigned char>(c, ' '));
    ++to;
  }
  return out;
}

} // namespace

std::string asker::text() const {
  return lines_of({user, verb, path, agent, address, parent, note});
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

void asked_by(const asker_view& who) {
  if (auto* f = this_thread().handling; f && f->writing)
    f->asker = lines_of(who);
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
