about: Workloads are rolled, also before their last rolling update has ended.
for: 20s
needs: {nodes: 1}
workload: {applications: [deployment, statefulset, daemonset, services], changeEvery: 5s}
faults:
  - {do: roll-workload, every: 2s..5s}
