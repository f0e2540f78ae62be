#include "actors/main/node/node_images.hpp"

#include "runtime/host/files.hpp"
#include "runtime/host/process.hpp"

#include <filesystem>
#include <iostream>
#include <set>
#include <sys/mman.h>
#include <unistd.h>

namespace troupe::program {

result<void> import_archive(const settings::node& with, const std::string& file,
                            const std::stop_token& stop) {
  constexpr std::string_view scheme = "unix://";
  auto socket = with.runtime_endpoint.empty() ? "/run/troupe/containerd/containerd.sock"
                                              : with.runtime_endpoint;
  if (socket.starts_with(scheme))
    socket.erase(0, scheme.size());
  const auto what = "import " + file + ": ";
  if (with.runtime == settings::runtime_kind::simulated || access(socket.c_str(), F_OK) != 0)
    return failure{.reason = reason::unavailable,
                   .message = what + "no containerd runs at " + socket + "; start the node"};
  const runtime::descriptor output{memfd_create("output", MFD_CLOEXEC)};
  const auto said = "/proc/self/fd/" + std::to_string(output.get());
  OR_RETURN(auto ctr, runtime::process::start({"ctr", "--address", socket, "--namespace", "k8s.io",
                                               "images", "import", std::filesystem::absolute(file)},
                                              said));
  std::optional<int> status;
  while (!status && !stop.stop_requested())
    status = ctr.wait(200ms);
  if (!status)
    return failure{.reason = reason::unavailable, .message = what + "the node stops"};
  auto words = runtime::text_of(said);
  words.erase(words.find_last_not_of('\n') + 1);
  if (*status != 0)
    return failure{.message = what + "ctr ended with " + runtime::describe_end(*status) + ": "
                              + words
                              + "; it takes a tar file as `docker save` writes it, not compressed"};
  return {};
}

void import_directory(const settings::node& with, const std::stop_token& stop) {
  std::set<std::string> files;
  std::error_code none;
  for (std::filesystem::directory_iterator at{with.data_dir + "/images", none}, end; at != end;
       at.increment(none))
    files.insert(at->path());
  for (const auto& file : files) {
    if (stop.stop_requested())
      return;
    const auto done = import_archive(with, file, stop);
    std::cerr << "troupe: " + (done ? "imported " + file : done.error().message) + "\n";
  }
}

} // namespace troupe::program
