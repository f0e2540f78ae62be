about: Links of masters and nodes are slow and lose frames.
for: 20s
needs: {masters: 3, nodes: 1}
workload: {clients: 4, applications: [deployment, jobs]}
faults:
  - {do: slow-link, process: leader, by: 150ms, at: 1s, every: 10s, for: 2s..4s}
  - {do: lossy-link, process: master, percent: 20, at: 6s, every: 10s, for: 2s..4s}
  - {do: slow-link, process: node, by: 300ms, every: 5s..8s, for: 2s..4s}
  - {do: lossy-link, process: node, every: 5s..8s, for: 2s..4s}
expect: {writeWithin: 10s}
