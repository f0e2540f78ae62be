about: A node is cut off from the masters or stands still, while its pods are wanted elsewhere.
for: 25s
needs: {nodes: 2}
workload: {applications: [deployment, statefulset, daemonset], changeEvery: 2s}
faults:
  - {do: cut-link, process: node, at: 1s, every: 24s, for: 3s..5s}
  - {do: freeze-process, process: node, at: 7s, every: 24s, for: 3s..5s}
  - {do: cut-link, process: node, ways: in, at: 13s, every: 24s, for: 3s..5s}
  - {do: cut-link, process: node, ways: out, at: 19s, every: 24s, for: 3s..5s}
