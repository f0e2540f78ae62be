// A reading in the forms that a kubelet serves. Pure.
#pragma once

#include "actors/usage/reading.hpp"

namespace troupe::usage {

/// /stats/summary: JSON.
std::string summary_page(const reading& r);
/// /metrics/resource, which metrics-server reads: Prometheus' text format.
std::string resource_page(const reading& r);
/// /metrics/cadvisor: likewise, under the names and labels that dashboards ask for.
std::string cadvisor_page(const reading& r);
/// kubelet_volume_stats_*, for /metrics: of the claims that are bound.
std::string volume_metrics(const disks::claim_uses& all);

} // namespace troupe::usage
