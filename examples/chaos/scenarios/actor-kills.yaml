about: Actors of every sort die on masters and nodes while workloads are rolled.
for: 20s
needs: {nodes: 1}
workload: {clients: 2, applications: [deployment, statefulset, daemonset]}
faults:
  - {do: kill-actor, process: master, every: 500ms..1.5s}
  - {do: kill-actor, process: node, every: 1s..3s}
  - {do: kill-actor, actor: "api/*", every: 4s..8s}
  - {do: kill-actor, actor: hub, every: 6s..12s}
expect: {writeWithin: 10s}
