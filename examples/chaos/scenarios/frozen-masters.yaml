about: A master stands still for seconds, and must not act on its past when it wakes.
for: 20s
needs: {masters: 3, nodes: 1}
workload: {clients: 4, applications: [deployment, statefulset], changeEvery: 2s}
faults:
  - {do: freeze-process, process: leader, at: 1s, every: 10s, for: 2s..5s}
  - {do: freeze-process, process: follower, at: 7s, every: 10s, for: 1s..3s}
expect: {writeWithin: 10s}
