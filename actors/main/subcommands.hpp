// The subcommands of `troupe`, in the order of --help. Only program.cpp reads the table.
#pragma once

#include "actors/main/program.hpp"

namespace troupe::program {

struct subcommand {
  const char* name;          // "token create" is `create` of the group `token`
  command (*read)(options&); // none: a group
  const char* help;          // empty: internal, not shown
};

inline constexpr subcommand subcommands[] = {
  {"init", init_command, "make this machine a cluster: master and node, now and at every boot"},
  {"join", join_command, "make this machine a node of a cluster, with --master also a master"},
  {"reset", reset_command, "leave the cluster, and remove all that Troupe made on this machine"},
  {"start", start_command, "start this machine's master and node"},
  {"stop", stop_command, "stop this machine's master and node; pods go on"},
  {"restart", restart_command, "start them again with this program and their saved settings"},
  {"run", run_command, "keep them running, in the foreground: for machines without systemd"},
  {"up", up_command, "start a cluster on this machine; prints the kubeconfig's path"},
  {"down", down_command, "end the cluster; its data stays"},
  {"image", image_command, "put image archives (docker or OCI) on this node, or on every node of `up`"},
  {"preflight", preflight_command, "check this machine before a master or node starts on it"},
  {"master", master_command, "run a master: founds a cluster, joins one, or goes on"},
  {"node", node_command, "run a node: joins a cluster, or goes on"},
  {"token", nullptr, "let machines join"},
  {"token create", token_create_command, "print a token with which a node may join"},
  {"kubeconfig", kubeconfig_command, "print a new kubeconfig, for the administrator or a user"},
  {"certificates", nullptr, "those of this machine: list, renew"},
  {"certificates list", certificates_list_command, "when each ends, its names, and who renews it"},
  {"certificates renew", certificates_renew_command,
   "issue them again now, whether the process runs or not"},
  {"version", version_command, "print the version"},
  {"convert", convert_command, "objects in another encoding or version, without a cluster"},
  {"member", nullptr, "the masters that keep the store: list, locate, remove, recover"},
  {"member list", member_list_command, "name, address, role, last contact and log index of each"},
  {"member locate", member_locate_command,
   "tell this machine's master or node the new address of a master that it cannot find"},
  {"member remove", member_remove_command,
   "take a master out for good, a dead one too; its process stops with exit code 3, and nothing "
   "may be lost by it"},
  {"member recover", member_recover_command,
   "when most masters are lost for good: the stopped one in --data-dir goes on alone with what it "
   "has, and others join it anew; says what may be lost, and with --yes does it"},
  {"member add", member_add_command,
   "not from here: a master joins by itself, with `troupe master --join` and a token (`troupe "
   "token create --master`)"},
  {"snapshot", nullptr, "the whole store in a file: save, list, restore"},
  {"snapshot list", snapshot_list_command, "the snapshots that this machine's master has saved"},
  {"snapshot save", snapshot_save_command,
   "from any master of the running cluster, as of one moment; the file holds Secrets (encrypted "
   "only if the cluster encrypts them) and is readable by its owner"},
  {"snapshot restore", snapshot_restore_command,
   "found a new cluster in --data-dir, which must be empty, from such a file: with a new CA "
   "(nodes and masters join again), revisions that the old one never reached, and no past (a "
   "watch that goes on from before gets 410)"},
  {"console", console_command, "print and open the address of the console, with a one-time code"},
  {"status", status_command, "masters, leader, nodes, actors"},
  {"support-bundle", support_bundle_command,
   "logs, status and trace in one archive, without secrets"},
  {"kill", kill_command,
   "kill an actor (PROCESS/PATH) or a process (power-off of it and all inside)"},
  {"chaos", nullptr, "break the cluster on purpose, and get a verdict"},
  {"chaos list", chaos_list_command, "the built-in scenarios and the kinds of fault"},
  {"chaos show", chaos_show_command, "print a built-in scenario, to begin one of your own"},
  {"chaos run", chaos_run_command,
   "do a scenario's faults, or kill things under your application, and check what must hold"},
  {"chaos status", chaos_status_command, "the processes and the faults in force"},
  {"chaos cut", chaos_cut_command, "cut a process off from others, for a while"},
  {"chaos freeze", chaos_freeze_command, "stop a process, for a while"},
  {"chaos strike", chaos_strike_command, "do any one fault, for a while"},
  {"chaos heal", chaos_heal_command, "end the faults now"},
  {"top", top_command, "the actors of all processes, live: who is busy, slow or stuck"},
  {"debug", debug_command, "pause and step an actor; drop, delay, duplicate or inject a message"},
  {"record", record_command, "keep an actor's state and whole messages for a while, in a file"},
  {"replay", replay_command, "run a recorded controller again, without a cluster"},
  {"trace", trace_command, "the messages between actors, of one object or all"},
  {"why", why_command,
   "why an object is as it is: a pod pending, a Service without endpoints, a field's value"},
  {"bench", bench_command, "measure the store, the API, watches or a cluster, on fresh servers"},
  {"balancer", balancer_command, ""},
  {"enter", enter_command, ""},
};

} // namespace troupe::program
