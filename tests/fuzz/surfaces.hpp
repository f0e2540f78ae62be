// The places where bytes from outside are read, each with what must hold whatever they are.
// `fuzz` drives them by coverage, `unit_fuzz` replays the corpus and variations of it.
#pragma once

#include <span>
#include <stdexcept>
#include <string>
#include <string_view>

namespace troupe::fuzz {

struct surface {
  std::string_view name; // of its folder in corpus/ too
  /// Throws `broken` when something does not hold; anything else that leaves it is a defect too.
  void (*run)(std::string_view bytes);
};

struct broken : std::logic_error {
  using logic_error::logic_error;
};

inline void expect(bool holds, const std::string& what) {
  if (!holds)
    throw broken{what};
}

std::span<const surface> surfaces();

// One for each file of this folder that reads something.
void run_json(std::string_view bytes);
void run_yaml(std::string_view bytes);
void run_protobuf(std::string_view bytes);
void run_patches(std::string_view bytes);
void run_apply(std::string_view bytes);
void run_batch(std::string_view bytes);
void run_cel_syntax(std::string_view bytes);
void run_cel_programs(std::string_view bytes);
void run_scenarios(std::string_view bytes);
void run_wishes(std::string_view bytes);
void run_selectors(std::string_view bytes);
void run_http(std::string_view bytes);
void run_config_maps(std::string_view bytes);
void run_objects(std::string_view bytes);
void run_dns(std::string_view bytes);
void run_reviews(std::string_view bytes);
void run_tokens(std::string_view bytes);
void run_containerd_output(std::string_view bytes);
void run_machine_settings(std::string_view bytes);
void run_pleas(std::string_view bytes);
void run_frames(std::string_view bytes);
void run_debugger(std::string_view bytes);
void run_manifests(std::string_view bytes);
void run_variables(std::string_view bytes);
void run_firewalls(std::string_view bytes);
void run_saved_rules(std::string_view bytes);
void run_pod_network_offers(std::string_view bytes);
void run_resolv(std::string_view bytes);
void run_overlay(std::string_view bytes);
void run_trace(std::string_view bytes);

} // namespace troupe::fuzz
