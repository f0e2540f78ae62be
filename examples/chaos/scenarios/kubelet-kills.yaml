about: The kubelet's actors and the node's program die while pods start and end.
for: 20s
needs: {nodes: 2}
workload: {applications: [deployment, statefulset, jobs], changeEvery: 2s}
faults:
  - {do: kill-actor, actor: "kubelet/**", every: 1s..2s}
  - {do: kill-actor, actor: "kubelet/work/pods/*", every: 1s..2s}
  - {do: kill-process, process: node, every: 5s..9s, for: 0s..2s}
