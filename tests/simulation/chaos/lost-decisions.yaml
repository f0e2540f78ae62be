about: The scheduler's answers do not reach the binder, and their pods must still get a node.
for: 6s
workload: {applications: [deployment, statefulset], changeEvery: 500ms}
faults: {do: drop-messages, actor: leader/binder, percent: 100, at: 1s, for: 5s}
expect: {settleWithin: 1m}
