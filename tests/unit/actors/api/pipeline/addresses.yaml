# The lists of addresses of Nodes and pods, and their first entries. Kubernetes 1.34 answers every row alike.
#   node: merge patches of the spec of a new Node, in turn;  pod: likewise of a pod's status
#   gives: a part of that afterwards;  says: a part of the refusal of the last patch
- {rule: podCIDR fills the list, node: [{podCIDR: 10.1.0.0/24}], gives: {podCIDRs: [10.1.0.0/24]}}
- {rule: the list fills podCIDR, node: [{podCIDRs: ["fd00::/64", 10.1.0.0/24]}], gives: {podCIDR: "fd00::/64"}}
- rule: podCIDR counts where they differ
  node: [{podCIDR: "fd00::/64", podCIDRs: [10.1.0.0/24, "fd00::/64"]}]
  gives: {podCIDRs: ["fd00::/64"]}
- {rule: one subnet of a family, node: [{podCIDRs: [10.1.0.0/24, 10.1.1.0/24]}], says: no more than one CIDR for each}
- {rule: a subnet has a length, node: [{podCIDRs: [10.1.0.0/24, "fd00::1"]}], says: must be a valid CIDR value}
- {rule: a subnet stays, node: [{podCIDR: 10.1.0.0/24}, {podCIDR: 10.1.1.0/24}], says: may not change podCIDR}
- rule: so does the second
  node: [{podCIDRs: [10.1.0.0/24, "fd00::/64"]}, {podCIDRs: [10.1.0.0/24]}]
  says: may not change podCIDR
- {rule: podIP fills the list, pod: [{podIP: 10.1.0.1}], gives: {podIPs: [{ip: 10.1.0.1}]}}
- {rule: the list fills podIP, pod: [{podIPs: [{ip: "fd00::1"}, {ip: 10.1.0.1}]}], gives: {podIP: "fd00::1"}}
- rule: another podIP replaces the list
  pod: [{podIPs: [{ip: 10.1.0.1}, {ip: "fd00::1"}]}, {podIP: 10.1.0.2}]
  gives: {podIPs: [{ip: 10.1.0.2}]}
- rule: another list does not replace podIP
  pod: [{podIP: 10.1.0.1}, {podIPs: [{ip: 10.1.0.2}]}]
  gives: {podIP: 10.1.0.1, podIPs: [{ip: 10.1.0.1}]}
- {rule: podIP comes back alone, pod: [{podIP: 10.1.0.1}, {podIP: null}], gives: {podIP: 10.1.0.1}}
- {rule: both go together, pod: [{podIP: 10.1.0.1}, {podIP: null, podIPs: null}], gives: {podIP: null, podIPs: null}}
- {rule: podIP is an address, pod: [{podIP: x}], says: 'status.podIPs[0]: Invalid value: "x": must be a valid IP'}
- {rule: one address of a family, pod: [{podIPs: [{ip: 10.1.0.1}, {ip: 10.1.0.2}]}], says: no more than one IP for each}
- {rule: hostIP fills nothing, pod: [{hostIP: 10.0.0.1}], gives: {hostIP: 10.0.0.1, hostIPs: null}}
- {rule: nor does its list, pod: [{hostIPs: [{ip: 10.0.0.1}]}], says: 'must be equal to `hostIP`'}
- rule: a host has an address of each family
  pod: [{hostIP: "fd00::1", hostIPs: [{ip: "fd00::1"}, {ip: 10.0.0.1}]}]
  gives: {hostIPs: [{ip: "fd00::1"}, {ip: 10.0.0.1}]}
- rule: and no third
  pod: [{hostIP: "fd00::1", hostIPs: [{ip: "fd00::1"}, {ip: 10.0.0.1}, {ip: 10.0.0.2}]}]
  says: no more than one IP for each
- rule: each is an address
  pod: [{hostIP: 10.0.0.1, hostIPs: [{ip: 10.0.0.1}, {ip: x}]}]
  says: 'status.hostIPs[1]: Invalid value: "x": must be a valid IP'
