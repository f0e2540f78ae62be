// The files and directories that a pod's containers mount, as a value: made by a host driver.
#pragma once

#include "actors/kubelet/pod/make.hpp"
#include "actors/kubelet/pod/tokens.hpp"
#include "runtime/host/machine.hpp"

namespace troupe::kubelet {

/// What must be there before containers are created. `addresses`: the sandbox's. Fails with a
/// sentence for the pod's event when a volume is of a kind that is not supported, or what it shows
/// does not exist, lies outside of the volume or is more than a pod may have.
result<runtime::preparation> preparation_of(const pod& p, const node_facts& node,
                                            const references& known,
                                            const std::vector<std::string>& addresses,
                                            const held_tokens& tokens = {});

/// Only the pod's own directories and those of its logs.
std::vector<runtime::directory_to_make> directories_of(const pod& p, const node_facts& node);

/// Takes away what has just been made as it is wanted.
void leave_out(runtime::preparation& wanted, const runtime::preparation& made);

/// Takes away, and returns, what a container needs to start but not to be created: the limits of
/// the pod's groups, and the text of files that have been made empty.
runtime::preparation put_off(runtime::preparation& wanted, const runtime::preparation& made);

/// Where the node keeps the pod's /etc/hosts.
std::string hosts_file(const pod& p, const node_facts& node);

/// Only what follows ConfigMaps, Secrets, tokens and the pod's own fields.
result<std::vector<runtime::content_to_show>> contents_of(const pod& p, const node_facts& node,
                                                          const references& known,
                                                          const std::vector<std::string>& addresses,
                                                          const held_tokens& tokens = {});

struct some_contents {
  std::vector<runtime::content_to_show> contents;
  std::optional<failure> problem; // of the first volume that is left out
};
/// The same for a running pod: a volume that cannot be made does not hold up the others.
some_contents available_contents(const pod& p, const node_facts& node, const references& known,
                                 const std::vector<std::string>& addresses,
                                 const held_tokens& tokens);

runtime::remains remains_of(const pod& p, const node_facts& node);

} // namespace troupe::kubelet
