about: A node's containerd dies or stands still while pods start and end.
for: 20s
needs: {nodes: 1}
workload: {applications: [deployment, jobs]}
faults:
  - {do: kill-containerd, at: 1s, every: 7s..10s}
  - {do: freeze-containerd, at: 5s, every: 7s..10s, for: 1s..3s}
