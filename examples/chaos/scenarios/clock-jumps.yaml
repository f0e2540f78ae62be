about: Wall clocks of masters and nodes jump by minutes and hours, forward and back.
for: 20s
needs: {masters: 3, nodes: 1}
workload: {clients: 2, applications: [deployment, statefulset, jobs]}
# Long after the jump ahead, the leader must still do its work.
faults:
  - {do: jump-clock, process: leader, by: 10m, at: 1s, every: 20s, for: 3s..4s}
  - {do: jump-clock, process: leader, by: -10m, at: 6s, every: 20s, for: 2s..4s}
  - {do: jump-clock, process: follower, by: 2h, at: 11s, every: 20s, for: 2s..4s}
  - {do: jump-clock, process: node, by: 2h, at: 3s, every: 10s, for: 2s..4s}
  - {do: jump-clock, process: node, by: -10m, at: 8s, every: 10s, for: 2s..4s}
expect: {writeWithin: 10s}
