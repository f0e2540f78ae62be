// The API group metrics.k8s.io: what a node reports to a master, and the NodeMetrics and PodMetrics
// that the master makes of it. Pure.
#pragma once

#include "actors/usage/reading.hpp"
#include "config/api/request.hpp"

namespace troupe::usage {

inline constexpr auto api_group = "metrics.k8s.io";
inline constexpr auto api_version = "v1beta1";
/// The group's APIResourceList.
std::string discovery_document();

/// Of a node, or of one of its pods.
struct figures {
  struct part {
    std::string name; // of the container; a node is its own only part
    std::int64_t nanocores = 0;
    std::int64_t working_set = 0; // bytes
  };
  duration window{};
  std::vector<part> parts;
};
struct report {
  instant at{};
  std::map<std::string, figures> by_id; // a pod's uid; the node: ""
};

/// As it crosses the link: JSON, to which fields may only be added. It has the pods all of whose
/// running containers have a rate.
std::string write_report(const reading& r);
/// Fails when it is no JSON; absent and senseless numbers read as 0.
result<report> read_report(std::string_view text);

/// A Node or Pod that was asked about.
struct subject {
  std::string ns;
  std::string name;
  std::string id; // as of report::by_id
  std::string node;
  api::string_map labels;
};

/// The list of Nodes or Pods whose figures `asked` wants, in pages. Fails with not_found for
/// another resource, with method_not_allowed for all but get and list.
result<api::request> subjects_request(const api::request& asked);
/// Appends those of one page that have a node; answers the token of the next page, or "".
result<std::string> read_subjects(std::string_view page, std::vector<subject>& to);

using reports = std::map<std::string, std::shared_ptr<const report>>; // by node; null: it gave none

/// An object, a list or a Table, in JSON. A pod's figures count only from its own node. Who has
/// none is left out of a list, and not found by a get.
api::response answer_of(const api::request& asked, const std::vector<subject>& subjects,
                        const reports& known, instant now);

} // namespace troupe::usage
