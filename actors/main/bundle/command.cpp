// `troupe support-bundle`: what somebody needs who is to find a fault, in one archive.
#include "actors/main/bundle/gather.hpp"
#include "actors/main/process/version.hpp"
#include "actors/main/program.hpp"
#include "actors/main/upkeep/new_file.hpp"
#include "config/api/object.hpp"
#include "config/base/printable.hpp"
#include "config/settings/values.hpp"

#include <iostream>

namespace troupe::program {
namespace {

struct bundle_options {
  std::string file;
  std::string kubeconfig;
  std::string timeout = "60s";
};

result<std::chrono::seconds> bundle_timeout(const std::string& given) {
  const bool bare = given.find_first_not_of("0123456789") == std::string::npos;
  duration out{};
  if (!settings::read(&out, settings::written_text(bare ? given + "s" : given)) || out < 1s
      || out > 1h)
    return failure{.reason = reason::bad_request,
                   .message = "read --timeout '" + given
                              + "': it must be like 20, 20s or 5m, from 1s to 1h"};
  return std::chrono::ceil<std::chrono::seconds>(out);
}

result<int> write_bundle(const common_options& common, const bundle_options& o) {
  OR_RETURN(const auto timeout, bundle_timeout(o.timeout));
  const instant now = std::chrono::system_clock::now();
  auto stamp = api::format_time(now);
  std::erase_if(stamp, [](char c) { return c == ':' || c == '-'; });
  const auto file = o.file.empty() ? "troupe-support-" + stamp + ".tar.gz" : o.file;
  if (std::error_code none; exists(std::filesystem::symlink_status(file, none)))
    return failure{.reason = reason::conflict,
                   .message = "write the bundle to " + file + ": it exists; name a new file"};
  std::vector<kubeconfig::access> given;
  if (!o.kubeconfig.empty()) {
    OR_RETURN(auto as, kubeconfig::load(o.kubeconfig));
    given.push_back(std::move(as));
  }
  // At once, to fail before the work; again afterwards, so that Ctrl-C leaves nothing.
  const auto part = file + "." + std::to_string(getpid()) + ".part";
  CHECK_RETURN(upkeep::new_file(file, part).open());

  bundle::contents all{timeout};
  all.add_plain("version.txt",
                "troupe " + server_version() + "\ngathered " + api::format_time(now) + "\n");
  auto here = bundle::gather_machine(common.data_dir, all);
  here.ways_in.insert(here.ways_in.begin(), given.begin(), given.end());
  bundle::gather_cluster(here, all);

  OR_RETURN(auto archive, all.pack(now));
  upkeep::new_file to{file, part};
  CHECK_RETURN(to.open());
  CHECK_RETURN(to.append(archive));
  CHECK_RETURN(to.keep());
  if (const auto missing = all.missing(); !missing.empty())
    std::cerr << "not in the bundle:\n" << missing;
  std::cout << printable_line(file) << std::endl;
  return 0;
}

} // namespace

command support_bundle_command(options& line) {
  auto o = std::make_shared<bundle_options>();
  line.add("file", o->file, "a new file (default troupe-support-TIME.tar.gz)");
  line.add("--kubeconfig", o->kubeconfig,
           "on a node: an administrator's, to get all of the cluster");
  line.add("--timeout", o->timeout, "after which nothing more is asked, as 20s or 5m (60s)");
  return [o](const common_options& common) { return write_bundle(common, *o); };
}

} // namespace troupe::program
