#include "actors/scheduler/framework/plugins.hpp"

#include <bitset>
#include <charconv>

namespace troupe::scheduler {
namespace {

// The parts of what plugins may declare to read. A binding names every member: whoever adds one to
// the structure decides here whether it makes a difference.
auto parts(const api::owner& o) {
  const auto& [version, kind, name, uid, controller, blocks] = o;
  return std::tie(uid, controller);
}
auto parts(const api::label_requirement& r) {
  const auto& [key, what, values] = r;
  return std::tie(key, what, values);
}
auto parts(const api::label_selector& s) {
  const auto& [all, nothing] = s;
  return std::tie(all, nothing);
}
auto parts(const views::node_term& t) {
  const auto& [labels, fields] = t;
  return std::tie(labels, fields);
}
auto parts(const views::weighted_node_term& t) {
  const auto& [weight, term] = t;
  return std::tie(weight, term);
}
auto parts(const views::pod_term& t) {
  const auto& [selector, topology, namespaces, namespace_selector, weight] = t;
  return std::tie(selector, topology, namespaces, namespace_selector, weight);
}
auto parts(const views::spread_rule& r) {
  const auto& [max_skew, topology, required, selector, domains, affinity, taints] = r;
  return std::tie(max_skew, topology, required, selector, domains, affinity, taints);
}
auto parts(const views::toleration& t) {
  const auto& [key, value, effect, exists, seconds] = t; // how long is for the taint eviction
  return std::tie(key, value, effect, exists);
}
auto parts(const views::host_port& p) {
  const auto& [ip, protocol, port] = p;
  return std::tie(ip, protocol, port);
}
auto parts(const views::claim_use& c) {
  const auto& [name, made_for_pod] = c;
  return std::tie(name, made_for_pod);
}

/// Every value is written so that none can be taken for two others.
class key_writer {
public:
  key_writer() { out_.reserve(1024); }

  template <class T> void add(const T& value) {
    if constexpr (std::is_arithmetic_v<T> || std::is_enum_v<T>) {
      out_.append(reinterpret_cast<const char*>(&value), sizeof value); // NOLINT: never read back
    } else if constexpr (std::is_convertible_v<const T&, std::string_view>) {
      add(static_cast<std::uint32_t>(std::string_view{value}.size()));
      out_.append(value);
    } else if constexpr (requires { value.begin(); }) {
      add(static_cast<std::uint32_t>(value.size()));
      for (const auto& one : value)
        add(one);
    } else if constexpr (requires { value.first; }) {
      add(value.first);
      add(value.second);
    } else {
      std::apply([this](const auto&... all) { (this->add(all), ...); }, parts(value));
    }
  }
  std::string take() const { return out_; } // a copy has no spare room

private:
  std::string out_;
};

} // namespace

std::string shape_key(const views::pod_demand& d) {
  key_writer w;
  std::bitset<sizeof(views::pod_demand)> written; // several plugins read the same
  plugins::each_field(d, [&](const auto& field) {
    auto at = reinterpret_cast<const char*>(&field) - reinterpret_cast<const char*>(&d); // NOLINT
    if (written[static_cast<std::size_t>(at)])
      return;
    written.set(static_cast<std::size_t>(at));
    w.add(field);
  });
  return w.take();
}

views::pod_demand seen_by_plugins(const views::pod_demand& d) { return plugins::seen(d); }

scheduler::effect effect_of(std::string_view text) {
  return text == "NoExecute"          ? effect::no_execute
         : text == "PreferNoSchedule" ? effect::prefer_no_schedule
                                      : effect::no_schedule;
}

node_requirement compile(const api::label_requirement& r, interner& names) {
  node_requirement out{.key = names.id(r.key), .what = r.what, .values = {}, .bound = 0};
  using test = api::label_requirement::test;
  if (r.what == test::greater || r.what == test::less) {
    const auto text = r.values.size() == 1 ? std::string_view{r.values[0]} : std::string_view{};
    auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out.bound);
    if (error != std::errc{} || end != text.data() + text.size())
      out.what = test::in; // of nothing: never holds
    return out;
  }
  for (const auto& v : r.values)
    out.values.push_back(names.id(v));
  return out;
}

node_term compile(const views::node_term& t, interner& names) {
  node_term out;
  for (const auto& r : t.labels)
    out.labels.push_back(compile(r, names));
  for (const auto& r : t.fields)
    out.names.push_back(compile(r, names));
  return out;
}

} // namespace troupe::scheduler
