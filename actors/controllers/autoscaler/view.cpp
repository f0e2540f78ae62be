#include "actors/controllers/autoscaler/view.hpp"

#include "config/api/quantity.hpp"
#include "config/api/selector.hpp"
#include "config/api/views/reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>

namespace troupe::autoscaler {
namespace {

using std::chrono::seconds;
using views::reader;

std::optional<double> thousandths(reader amount) {
  auto q = api::quantity::parse(amount.is_text() ? amount.text() : amount.raw());
  return q ? std::optional{static_cast<double>(q->milli())} : std::nullopt;
}

/// "15.2s" or "1m0s", at most a day; what cannot be read counts as nothing.
duration window_of(std::string_view text) {
  double total = 0;
  while (!text.empty()) {
    double count = 0;
    auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
    if (error != std::errc{})
      break;
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    auto unit = text.substr(0, text.find_first_of("0123456789"));
    total += count * (unit == "h" ? 3600 : unit == "m" ? 60 : unit == "s" ? 1 : 0);
    text.remove_prefix(unit.size());
  }
  return seconds{total > 0 ? static_cast<std::int64_t>(std::min(total, 86400.0)) : 0};
}

reference reference_of(reader r) {
  return {r["apiVersion"].text(), r["kind"].text(), r["name"].text()};
}

result<std::string> selector_text(reader selector) {
  if (!selector)
    return std::string{};
  OR_RETURN(auto read, api::label_selector_of(nlohmann::json::parse(selector.raw())));
  return api::to_string(read);
}

metric metric_of(reader entry) {
  metric out;
  out.type = out.member = entry["type"].text();
  if (!out.member.empty())
    out.member[0] = static_cast<char>(std::tolower(static_cast<unsigned char>(out.member[0])));
  auto source = entry[out.member];
  out.source = source.raw();
  out.name = (out.of_resource() ? source : source["metric"])["name"].text();
  out.container = source["container"].text();
  out.selector = selector_text(source["metric"]["selector"]);
  out.described = reference_of(source["describedObject"]);
  auto target = source["target"];
  auto wants_value = out.type == "Object" && target["type"].view() == "Value" && target["value"];
  if (target["averageValue"] && !wants_value) {
    out.at = metric::aim::average;
    out.target = thousandths(target["averageValue"]).value_or(0);
  } else if (out.of_resource()) {
    out.at = metric::aim::utilization;
    out.target = static_cast<double>(target["averageUtilization"].number());
  } else {
    out.target = thousandths(target["value"]).value_or(0);
  }
  return out;
}

direction direction_of(reader rules, std::vector<policy> standard) {
  direction out;
  if (auto window = rules["stabilizationWindowSeconds"])
    out.window = seconds{window.number()};
  out.select = rules["selectPolicy"].text("Max");
  rules["policies"].each([&](reader p) {
    out.policies.push_back(
      {p["type"].view() == "Percent", p["value"].number(), seconds{p["periodSeconds"].number()}});
  });
  if (out.policies.empty())
    out.policies = std::move(standard);
  if (auto tolerance = thousandths(rules["tolerance"]))
    out.tolerance = std::max(*tolerance / 1000, 0.0);
  return out;
}

std::map<std::string, double> requests_of(reader holder) {
  std::map<std::string, double> out;
  holder["resources"]["requests"].fields([&](std::string_view resource, reader amount) {
    out.emplace(resource, thousandths(amount).value_or(0));
  });
  return out;
}

pod pod_of(reader item) {
  pod out;
  out.name = item["metadata"]["name"].text();
  out.labels = item["metadata"]["labels"].strings();
  out.deleted = static_cast<bool>(item["metadata"]["deletionTimestamp"]);
  out.phase = item["status"]["phase"].text("Pending");
  out.started = item["status"]["startTime"].time();
  item["status"]["conditions"].each([&](reader c) {
    if (c["type"].view() != "Ready")
      return;
    out.ready = c["status"].text();
    out.ready_changed = c["lastTransitionTime"].time().value_or(instant{});
  });
  auto spec = item["spec"];
  out.own_requests = requests_of(spec);
  spec["containers"].each([&](reader c) { out.requests[c["name"].text()] = requests_of(c); });
  spec["initContainers"].each([&](reader c) {
    if (c["restartPolicy"].view() == "Always")
      out.requests[c["name"].text()] = requests_of(c);
  });
  return out;
}

} // namespace

result<view> view::from(const api::object& o) {
  OR_RETURN(auto root, reader::of(o));
  auto spec = root["spec"];
  view out;
  out.meta = o.meta;
  out.target = reference_of(spec["scaleTargetRef"]);
  out.least = spec["minReplicas"].number(1);
  out.most = std::max(spec["maxReplicas"].number(), out.least);
  spec["metrics"].each([&](reader entry) { out.metrics.push_back(metric_of(entry)); });
  out.has_behavior = static_cast<bool>(spec["behavior"]);
  out.up = direction_of(spec["behavior"]["scaleUp"], {{false, 4, 15s}, {true, 100, 15s}});
  out.down = direction_of(spec["behavior"]["scaleDown"], {{true, 100, 15s}});
  out.status = root["status"].raw();
  return out;
}

result<std::vector<pod>> pods_in(std::string_view list) {
  OR_RETURN(auto root, reader::of(list));
  std::vector<pod> out;
  root["items"].each([&](reader item) { out.push_back(pod_of(item)); });
  return out;
}

result<samples> usage_in(std::string_view list, const metric& m) {
  OR_RETURN(auto root, reader::of(list));
  samples out;
  root["items"].each([&](reader item) {
    auto until = std::max(item["timestamp"].time().value_or(instant{}), instant{});
    sample sum{.since = until - window_of(item["window"].view())};
    bool some = false;
    bool all = true;
    item["containers"].each([&](reader c) {
      if (!m.container.empty() && c["name"].view() != m.container)
        return;
      auto used = thousandths(c["usage"][m.name]);
      sum.value += used.value_or(0);
      some = true;
      all = all && used;
    });
    if (some && all)
      out[item["metadata"]["name"].text()] = sum;
  });
  return out;
}

result<samples> values_in(std::string_view list) {
  OR_RETURN(auto root, reader::of(list));
  samples out;
  root["items"].each([&](reader item) {
    if (auto value = thousandths(item["value"]))
      out[item["describedObject"]["name"].text()].value += *value;
  });
  return out;
}

} // namespace troupe::autoscaler
