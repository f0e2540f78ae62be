about: Messages between actors are lost, come late and come twice.
for: 20s
needs: {nodes: 1}
workload: {clients: 2, applications: [deployment, statefulset, jobs], changeEvery: 2s}
faults:
  - {do: drop-messages, every: 1s..3s}
  - {do: delay-messages, every: 1s..3s}
  - {do: duplicate-messages, every: 1s..3s}
  - {do: drop-messages, process: leader, actor: "api/worker-*", every: 4s..8s, for: 1s..2s}
  - {do: delay-messages, actor: "leader/*set", every: 4s..8s}
  - {do: duplicate-messages, actor: "leader/*set", every: 4s..8s}
  - {do: drop-messages, process: node, actor: api, every: 4s..8s, for: 1s..2s}
