// The subcommands of `troupe`. To add one: its function here, a row in subcommands.hpp, and a file
// with the function, which names the options and answers with what to do (options.hpp).
#pragma once

#include "actors/main/commands/options.hpp"

namespace troupe::program {

// clang-format off
command console_command(options&);
command up_command(options&), down_command(options&), image_command(options&), master_command(options&),
  preflight_command(options&),
  node_command(options&), token_create_command(options&), version_command(options&), convert_command(options&),
  member_list_command(options&), member_remove_command(options&), member_recover_command(options&),
  member_locate_command(options&),
  member_add_command(options&), snapshot_save_command(options&), snapshot_restore_command(options&),
  top_command(options&), debug_command(options&), record_command(options&), replay_command(options&),
  status_command(options&), kill_command(options&), trace_command(options&), bench_command(options&),
  why_command(options&), balancer_command(options&), enter_command(options&),
  chaos_list_command(options&), chaos_show_command(options&), chaos_run_command(options&),
  chaos_status_command(options&), chaos_strike_command(options&), chaos_cut_command(options&),
  chaos_freeze_command(options&), chaos_heal_command(options&),
  init_command(options&), join_command(options&), reset_command(options&), run_command(options&),
  start_command(options&), stop_command(options&), restart_command(options&),
  kubeconfig_command(options&), certificates_list_command(options&), certificates_renew_command(options&),
  snapshot_list_command(options&), support_bundle_command(options&);
// clang-format on

/// ~/.troupe
std::string default_data_dir();

} // namespace troupe::program
