about: The leading master is killed again and again, under clients and a changing Deployment.
for: 20s
needs: {masters: 3, nodes: 1}
workload: {clients: 8, applications: [deployment], changeEvery: 1s}
faults:
  - {do: kill-process, process: leader, every: 3s..6s, for: 0s..1s}
expect: {writeWithin: 4s, settleWithin: 1m}
