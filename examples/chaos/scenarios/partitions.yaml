about: A master is cut off from the other masters while its clients still reach it.
for: 25s
needs: {masters: 3, nodes: 1}
workload: {clients: 4, applications: [deployment, statefulset], changeEvery: 2s}
faults:
  - {do: cut-link, process: leader, peers: masters, at: 1s, every: 12s, for: 2s..3s}
  - {do: cut-link, process: follower, peers: leader, at: 5s, every: 12s, for: 2s..3s}
  - {do: cut-link, process: master, at: 9s, every: 12s, for: 2s..3s}
expect: {writeWithin: 10s}
