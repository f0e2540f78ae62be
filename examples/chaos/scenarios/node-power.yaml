about: A node loses power with all its containers, and comes back.
for: 25s
needs: {nodes: 2}
workload: {applications: [deployment, statefulset, daemonset]}
faults:
  - {do: power-off, at: 2s, every: 10s..14s, for: 2s..5s}
