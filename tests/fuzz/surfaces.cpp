#include "tests/fuzz/surfaces.hpp"

#include <array>

namespace troupe::fuzz {

std::span<const surface> surfaces() {
  static constexpr std::array<surface, 30> all{{{"json", run_json},
                                                {"yaml", run_yaml},
                                                {"protobuf", run_protobuf},
                                                {"patches", run_patches},
                                                {"apply", run_apply},
                                                {"batch", run_batch},
                                                {"cel_syntax", run_cel_syntax},
                                                {"cel_programs", run_cel_programs},
                                                {"scenarios", run_scenarios},
                                                {"wishes", run_wishes},
                                                {"selectors", run_selectors},
                                                {"http", run_http},
                                                {"config_maps", run_config_maps},
                                                {"objects", run_objects},
                                                {"dns", run_dns},
                                                {"firewalls", run_firewalls},
                                                {"saved_rules", run_saved_rules},
                                                {"pod_network_offers", run_pod_network_offers},
                                                {"resolv", run_resolv},
                                                {"overlay", run_overlay},
                                                {"reviews", run_reviews},
                                                {"tokens", run_tokens},
                                                {"machine_settings", run_machine_settings},
                                                {"containerd_output", run_containerd_output},
                                                {"pleas", run_pleas},
                                                {"frames", run_frames},
                                                {"debugger", run_debugger},
                                                {"variables", run_variables},
                                                {"manifests", run_manifests},
                                                {"trace", run_trace}}};
  return all;
}

} // namespace troupe::fuzz
