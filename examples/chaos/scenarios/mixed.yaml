about: Every kind of fault, at random and overlapping, under clients and all workloads.
for: 30s
needs: {masters: 3, nodes: 2}
workload:
  clients: 4
  applications: [deployment, statefulset, daemonset, jobs, services]
  replicas: 3
  changeEvery: 4s
faults:
  - {do: kill-actor, every: 1s..4s}
  - {do: pause-actor, every: 5s..15s, for: 1s..3s}
  - {do: slow-actor, every: 5s..15s}
  - {do: drop-messages, every: 5s..15s}
  - {do: delay-messages, every: 5s..15s}
  - {do: duplicate-messages, every: 5s..15s}
  - {do: kill-process, process: leader, every: 20s..30s, for: 0s..1s}
  - {do: kill-process, every: 20s..30s, for: 0s..1s}
  - {do: freeze-process, every: 20s..30s, for: 1s..2s}
  - {do: cut-link, every: 20s..30s, for: 1s..2s}
  - {do: slow-link, every: 20s..30s, for: 1s..2s}
  - {do: lossy-link, every: 20s..30s, for: 1s..2s}
  - {do: fill-disk, every: 20s..30s, for: 1s..2s}
  - {do: slow-disk, every: 20s..30s, for: 1s..2s}
  - {do: fail-sync, every: 20s..30s}
  - {do: jump-clock, every: 20s..30s, for: 1s..2s}
  - {do: power-off, every: 25s..30s, for: 1s..3s}
  - {do: kill-containerd, every: 20s..30s}
  - {do: freeze-containerd, every: 20s..30s, for: 1s..2s}
  - {do: kill-container, every: 15s..30s}
  - {do: delete-pod, every: 5s..15s}
  - {do: roll-workload, every: 20s..30s}
expect: {writeWithin: 15s, settleWithin: 3m}
