#include "actors/client/protocol.hpp"

namespace troupe::client {
namespace {

std::string object_of(std::string_view kind, std::string_view ns, std::string_view name) {
  std::string out(kind.size() + 1 + (ns.empty() ? 0 : ns.size() + 1) + name.size(), '/');
  kind.copy(out.data(), kind.size());
  ns.copy(out.data() + kind.size() + 1, ns.size());
  name.copy(out.data() + out.size() - name.size(), name.size());
  return out;
}

std::string object_of(const api::request& r) { return object_of(r.resource, r.ns, r.name); }

} // namespace

api::object_ptr read_object(shared_bytes body, revision version, cause_id cause) {
  api::object out;
  if (auto read = body ? api::parse_object(body, version) : result<api::object>{failure{}})
    out = std::move(*read);
  out.body = body ? std::move(body) : share({});
  out.meta.version = version;
  out.cause = cause;
  return std::make_shared<const api::object>(std::move(out));
}

std::string traced_object(const call& m) { return object_of(m.what); }

std::string traced_object(const open_watch& m) { return object_of(m.what); }

std::string traced_object(const events& m) {
  if (m.list.empty() || !m.list.front().of)
    return {};
  const auto& o = *m.list.front().of;
  return object_of(o.kind, o.meta.ns, o.meta.name);
}

} // namespace troupe::client
