about: Pods are deleted and their containers killed while their workloads change.
for: 20s
needs: {nodes: 1}
workload: {applications: [deployment, statefulset, daemonset], changeEvery: 5s}
faults:
  - {do: delete-pod, every: 1s..3s}
  - {do: kill-container, every: 4s..7s}
