// certificates list: what the files say. It asks no process.
#include "actors/main/certificates/disk.hpp"
#include "actors/main/certificates/holdings.hpp"
#include "actors/main/certificates/judge.hpp"
#include "actors/main/certificates/master_files.hpp"
#include "actors/main/program.hpp"
#include "config/api/object.hpp"
#include "config/kubeconfig/kubeconfig.hpp"
#include "config/pki/adoption.hpp"
#include "config/pki/ownership.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <iostream>

namespace troupe::renewal {
namespace {

struct listed {
  std::string owner; // "master a"
  std::string name;
  std::string file;
  std::string renewed_by;
  result<pki::certificate> cert;
};

constexpr auto by_command = "renew --ca";

listed listed_in(const std::string& owner, const std::string& dir, const std::string& name,
                 const char* renewed_by) {
  auto file = dir + "/" + std::string{pki::own_prefix} + name + ".crt";
  if (!pki::is_taken(file))
    file = dir + "/" + name + ".crt";
  return {owner, name, file, renewed_by, read_certificate(file)};
}

std::vector<listed> all_listed(const holdings& here) {
  std::vector<listed> out;
  for (const auto& m : here.masters) {
    const auto owner = "master " + m.name;
    for (const char* name : {"ca", "front-proxy-ca"})
      out.push_back(listed_in(owner, keys_dir(m), name, by_command));
    for (const char* name : {api_name, peer_name, proxy_name})
      out.push_back(listed_in(owner, keys_dir(m), name, "the master"));
    const auto file = admin_file_of(m).path;
    if (std::ranges::count(out, file, &listed::file) > 0)
      continue;
    auto as = kubeconfig::load(file, "kubernetes-admin@" + m.cluster);
    if (!as)
      as = kubeconfig::load(file);
    out.push_back({owner, "kubeconfig", file, "the master",
                   as ? pki::certificate::from_pem(as->certificate_pem)
                      : result<pki::certificate>{as.error()}});
  }
  for (const auto& n : here.nodes) {
    out.push_back(listed_in("node " + n.name, keys_dir(n), "ca", by_command));
    out.push_back(listed_in("node " + n.name, keys_dir(n), "node", "the node"));
  }
  return out;
}

std::string state_of(const listed& one, instant now) {
  if (!one.cert)
    return "unreadable";
  if (!one.cert->valid_at(now))
    return now < one.cert->not_before() ? "not yet valid" : "expired";
  return one.cert->is_authority() && judge_authority(one.file, *one.cert, now) ? "ends soon"
                                                                               : "valid";
}

std::vector<std::string> names_in(const pki::certificate& c) {
  auto about = c.about();
  about.dns.insert(about.dns.end(), about.ips.begin(), about.ips.end());
  return about.dns;
}

void print_json(const std::vector<listed>& all, instant now) {
  auto rows = nlohmann::json::array();
  for (const auto& one : all) {
    nlohmann::json row{{"owner", one.owner},
                       {"name", one.name},
                       {"file", one.file},
                       {"state", state_of(one, now)},
                       {"renewedBy", one.renewed_by}};
    if (one.cert)
      row.update({{"user", one.cert->who().name},
                  {"groups", one.cert->who().groups},
                  {"names", names_in(*one.cert)},
                  {"notBefore", api::format_time(one.cert->not_before())},
                  {"notAfter", api::format_time(one.cert->not_after())}});
    else
      row["problem"] = one.cert.error().message;
    rows.push_back(std::move(row));
  }
  std::cout << nlohmann::json{{"now", api::format_time(now)}, {"certificates", rows}}.dump(
    2, ' ', false, nlohmann::json::error_handler_t::replace)
            << std::endl;
}

void print_table(const std::vector<listed>& all, instant now) {
  using row = std::array<std::string, 7>;
  std::vector<row> rows{{"OWNER", "CERTIFICATE", "STATE", "ENDS", "LEFT", "RENEWED BY", "NAMES"}};
  for (const auto& one : all) {
    auto& r =
      rows.emplace_back(row{one.owner, one.name, state_of(one, now), "-", "-", one.renewed_by, ""});
    if (!one.cert) {
      r.back() = one.cert.error().message;
      continue;
    }
    r[3] = api::format_time(one.cert->not_after());
    if (const auto left = one.cert->not_after() - now; left > 0s)
      r[4] = left >= 48h  ? std::to_string(left / 24h) + "d"
             : left >= 2h ? std::to_string(left / 1h) + "h"
                          : std::to_string(left / 1min) + "m";
    for (const auto& name : names_in(*one.cert))
      r.back() += (r.back().empty() ? "" : ",") + name;
  }
  std::array<std::size_t, std::tuple_size_v<row>> widths{};
  for (const auto& r : rows)
    for (std::size_t i = 0; i < r.size(); ++i)
      widths[i] = std::max(widths[i], r[i].size());
  for (const auto& r : rows) {
    std::string line;
    for (std::size_t i = 0; i < r.size(); ++i)
      line += r[i] + std::string(widths[i] + 2 - r[i].size(), ' ');
    std::cout << line.substr(0, line.find_last_not_of(' ') + 1) << std::endl;
  }
}

} // namespace
} // namespace troupe::renewal

namespace troupe::program {

command certificates_list_command(options& line) {
  auto format = std::make_shared<std::string>("text");
  line.add("-o,--output", *format, "text or json").one_of({"text", "json"});
  return [format](const common_options& common) -> result<int> {
    OR_RETURN(auto here, renewal::holdings_of(common.data_dir));
    const auto all = renewal::all_listed(here);
    const instant now = std::chrono::system_clock::now();
    (*format == "json" ? renewal::print_json : renewal::print_table)(all, now);
    auto is_good = [&](const auto& one) { return one.cert && one.cert->valid_at(now); };
    return std::ranges::all_of(all, is_good) ? 0 : 1;
  };
}

} // namespace troupe::program
