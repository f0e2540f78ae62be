// What containerd writes: it quotes images, registries and pods.
#include "runtime/containerd/damage.hpp"
#include "tests/fuzz/surfaces.hpp"

namespace troupe::fuzz {

void run_containerd_output(std::string_view bytes) {
  const auto complaint = containerd::complaint_in(bytes);
  expect(complaint.size() <= 300 && complaint.find('\n') == std::string::npos,
         "a complaint is one short line");
  expect(bytes.find(complaint) != std::string_view::npos, "a complaint is quoted");
  expect(!containerd::blames_databases(bytes) || bytes.find("/bbolt") != std::string_view::npos
           || bytes.find("failed to recover state") != std::string_view::npos,
         "nothing else costs the store");
}

} // namespace troupe::fuzz
