about: The controllers and the scheduler die in the middle of their work.
for: 20s
needs: {nodes: 1}
workload:
  applications: [deployment, statefulset, daemonset, jobs, services]
  changeEvery: 2s
faults:
  - {do: kill-actor, actor: "leader/*", every: 500ms..1.5s}
  - {do: kill-actor, actor: "leader/*set", every: 1s..3s}
  - {do: kill-actor, actor: leader/deployment, every: 3s..6s}
  - {do: kill-actor, actor: leader/job, every: 3s..6s}
  - {do: kill-actor, actor: leader/binder, every: 3s..6s}
  - {do: kill-actor, process: leader, actor: scheduler, every: 4s..8s}
  - {do: kill-actor, process: leader, actor: informers/pods, every: 4s..8s}
