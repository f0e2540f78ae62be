about: A server that exits at once on TERM gets 20 rolling updates, and none of 500 requests a second fails.
for: 120s
needs: {nodes: 2}
workload: {manifests: abrupt.yaml}
faults:
  - {do: roll-workload, at: 1s, every: 6s}
expect:
  ready: deployment/web
  probes: {url: service/web, every: 2ms, budget: 0%}
