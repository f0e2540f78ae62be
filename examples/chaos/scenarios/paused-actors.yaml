about: Actors stand still or crawl, so that others act on old news.
for: 20s
needs: {nodes: 1}
workload: {clients: 2, applications: [deployment, statefulset, jobs], changeEvery: 2s}
faults:
  - {do: pause-actor, every: 1s..2s, for: 1s..3s}
  - {do: pause-actor, process: leader, actor: informers/pods, every: 5s..8s, for: 1s..3s}
  - {do: pause-actor, actor: "leader/*set", every: 3s..6s, for: 1s..3s}
  - {do: slow-actor, process: leader, actor: scheduler, every: 5s..8s}
  - {do: slow-actor, actor: "kubelet/**", every: 3s..6s}
